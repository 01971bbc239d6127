package dev.waggle.manager.app.membership;

import dev.waggle.manager.app.manager.CurrentManager;
import dev.waggle.manager.core.decision.Command;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.decision.Undecided;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits until this node leads a log in which it votes alone. */
final class SoleLeadership {
  private static final long LIMIT_SECONDS = 30;
  private static final long AGAIN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
  private final NodeRuntime runtime;

  SoleLeadership(NodeRuntime runtime) {
    this.runtime = runtime;
  }

  /**
   * Returns when this node leads.
   *
   * @throws IllegalStateException with one line if that takes more than 30 s
   */
  void await() {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    CurrentManager current = runtime.current();
    while (true) {
      CompletionStage<Void> change = current.changed();
      if (current.thisNodeLeads()) {
        runtime.done(Step.LEADERSHIP_HELD);
        return;
      }
      awaitChange(change, deadline - System.nanoTime());
    }
  }

  /**
   * The result of a command that this node decides as the leader. On a busy machine it may lose
   * leadership before it has decided; then it is asked again when it leads again.
   *
   * @param command may be carried out twice
   */
  <R> R decide(Command<R> command) {
    return decide(this::await, () -> runtime.current().begin(command));
  }

  static <R> R decide(Runnable awaitLeadership, Supplier<R> decision) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    while (true) {
      awaitLeadership.run();
      try {
        return decision.get();
      } catch (RejectedException e) {
        if (!Undecided.contains(e.rejection()) || System.nanoTime() > deadline) {
          throw e;
        }
        LockSupport.parkNanos(AGAIN_NANOS);
      }
    }
  }

  private static void awaitChange(CompletionStage<Void> change, long nanos) {
    try {
      change.toCompletableFuture().get(nanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while initializing the swarm", e);
    } catch (Exception e) {
      throw new IllegalStateException(
          "this node did not become the leader of its own swarm within " + LIMIT_SECONDS + " s", e);
    }
  }
}
