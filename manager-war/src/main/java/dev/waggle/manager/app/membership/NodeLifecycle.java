package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.manager.adapter.node.PendingJoin;
import dev.waggle.manager.app.backup.Backups;
import dev.waggle.manager.core.backup.RestoredState;
import dev.waggle.manager.core.cluster.LocalSwarm;
import dev.waggle.manager.core.cluster.SwarmMembership;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.decision.Undecided;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.Rejection.ByEngine;
import dev.waggle.manager.core.state.Rejection.EngineKind;
import dev.waggle.model.api.RestoreReport;
import dev.waggle.model.api.RestoreRequest;
import dev.waggle.model.api.SwarmInitRequest;
import dev.waggle.model.api.SwarmJoinRequest;
import dev.waggle.model.id.NodeId;
import dev.waggle.node.AgentDirectory;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens and closes this node's part in a swarm: init, join, leave, and going on after a restart.
 * One of them runs at a time, on one thread. Each step is on the disk before the next one begins,
 * so that it may be repeated after a kill.
 */
final class NodeLifecycle implements SwarmMembership, AutoCloseable {
  private static final Logger LOG = System.getLogger(NodeLifecycle.class.getName());
  private static final long JOIN_SECONDS = 20;
  private static final long CHANGE_SECONDS = 60;
  private static final long RESTORE_SECONDS = 240;

  /** Looks between two attempts to open what has failed for long. */
  private static final int SELDOM = 12;

  private static final Rejection ALREADY =
      Rejection.unavailable(
          "This node is already part of a swarm. Use \"docker swarm leave\" to leave this swarm and"
              + " join another one.");

  /**
   * What may become of the node.
   *
   * @param epochs asked before a log is opened again
   * @param recovery opens a log, or gets another copy of a damaged one
   * @param addresses where the node is reached
   */
  record Ways(
      SwarmInit init,
      SwarmJoin join,
      LearnerPromotion promotion,
      SwarmLeave leave,
      ForceNewCluster force,
      EpochWatch epochs,
      LogRecovery recovery,
      AddressWatch addresses) {}

  private final NodeRuntime runtime;
  private final Ways ways;
  private final AgentReadiness agent;
  private final ExecutorService thread;
  private int tries;

  /**
   * @param thread has one thread; ended with this
   */
  NodeLifecycle(NodeRuntime runtime, Ways ways, AgentReadiness agent, ExecutorService thread) {
    this.runtime = runtime;
    this.ways = ways;
    this.agent = agent;
    this.thread = thread;
  }

  /**
   * Takes up what the data directory holds: a membership, a join under way, a leave not ended. What
   * keeps it from that is the node's error, and tried again by {@link #look}: the node can be told
   * to leave, or to go on alone.
   *
   * @param join to be carried out if it holds nothing of that
   */
  void resume(Optional<SwarmJoinRequest> join) {
    runtime.resuming();
    thread.execute(
        () -> {
          try {
            resumeNow(join);
          } catch (RuntimeException e) {
            runtime.status().failed(e);
          } catch (Error fault) {
            runtime.status().failed(new IllegalStateException(fault.toString(), fault));
          } finally {
            runtime.resumed();
          }
        });
  }

  private void resumeNow(Optional<SwarmJoinRequest> join) {
    runtime.home().lost().ifPresent(NodeLifecycle::cannotGoOn);
    Optional<NodeIdentity> identity = runtime.home().identity();
    Optional<PendingJoin> pending = runtime.home().pendingJoin();
    if (identity.isPresent()) {
      resume(ways.addresses().asBefore(identity.get()));
    } else if (pending.isPresent()) {
      ways.join().goOn(pending.get());
    } else if (join.isPresent()) {
      ways.join().goOn(kept(ways.join().prepare(join.get())));
    }
  }

  private static void cannotGoOn(String why) {
    throw new IllegalStateException(why);
  }

  private void resume(NodeIdentity identity) {
    if (identity.stage() == Stage.LEAVING) {
      ways.leave().resume(identity);
    } else if (ways.init().isUnfinished(identity)) {
      ways.init().resume(identity);
    } else if (runtime.home().isLocked()) {
      runtime.awaitKey(identity);
    } else if (ForceNewCluster.isUnfinished(identity)) {
      resumeForcing(identity);
    } else if (identity.stage() == Stage.ISSUED || LearnerPromotion.isNeeded(identity)) {
      ways.join().settle(identity);
    } else {
      takeUp(identity);
    }
  }

  /**
   * To be called every few seconds on the lifecycle's thread: takes the node's part up again if it
   * could not be opened, or if the machine has another address. Throws nothing, an error neither:
   * it would not be called again.
   */
  void look() {
    try {
      lookNow();
    } catch (RuntimeException e) {
      runtime.status().failedAgain(e);
    } catch (Error fault) {
      runtime.status().failedAgain(new IllegalStateException(fault.toString(), fault));
    }
  }

  /**
   * A node that is open works on without a look at its machine: only one that is not has an error.
   */
  private Optional<NodeIdentity> moved(NodeIdentity self, boolean open) {
    try {
      return ways.addresses().look(self);
    } catch (RuntimeException e) {
      if (!open) {
        throw e;
      }
      runtime
          .status()
          .warn(
              List.of(
                  "WARNING: This node cannot check whether its address has changed, and is retrying: "
                      + e.getMessage()));
      return Optional.empty();
    }
  }

  private void lookNow() {
    runtime.closeIfOutOfSpace(); // what is closed is opened again; a locked manager warns, too
    if (runtime.home().isLocked()) {
      runtime.home().identity().ifPresent(this::resume);
      return;
    }
    runtime.lock().follow();
    Optional<NodeIdentity> self =
        runtime.home().identity().filter(identity -> !LearnerPromotion.isNeeded(identity));
    if (self.isEmpty()) {
      return; // in no swarm, or on its way into one, which is tried again by itself
    }
    runtime.status().managers(self.get().nodeId(), agent.managers(self.get().clusterId()));
    runtime.status().removed(self.map(NodeIdentity::nodeId).filter(agent::isRemoved));
    runtime.status().unlisted(self.map(NodeIdentity::nodeId).filter(agent::isUnlisted));
    boolean open = runtime.identity().isPresent();
    Optional<NodeIdentity> moved = moved(self.get(), open);
    tries = open ? 0 : tries + 1;
    if (moved.isPresent()) {
      resume(moved.get());
    } else if (!open && (Integer.bitCount(tries) == 1 || tries % SELDOM == 0)) {
      resume(ways.addresses().asBefore(self.get()));
    }
  }

  private NodeId forced(NodeIdentity self, SwarmInitRequest request) {
    try {
      return ways.force().force(self, request);
    } catch (RuntimeException e) {
      if (unforced().isPresent()) {
        resume(Optional.empty());
      }
      throw e;
    }
  }

  private void resumeForcing(NodeIdentity identity) {
    try {
      ways.force().resume(identity);
    } catch (RuntimeException e) {
      NodeIdentity before = unforced().orElseThrow(() -> e);
      LOG.log(Level.ERROR, "--force-new-cluster failed: " + e.getMessage());
      resume(before);
    }
  }

  /** Who this node was before a new epoch that did not begin; nothing of it is open. */
  private Optional<NodeIdentity> unforced() {
    return runtime
        .home()
        .identity()
        .filter(
            identity -> runtime.identity().isEmpty() && !ForceNewCluster.isUnfinished(identity));
  }

  private void takeUp(NodeIdentity identity) {
    try {
      Optional<String> superseded =
          identity.seat().isPresent() ? ways.epochs().verdict(identity) : Optional.empty();
      if (superseded.isPresent()) {
        runtime.openSuperseded(identity, superseded.get());
      } else {
        ways.join().settle(ways.recovery().open(identity));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private PendingJoin kept(PendingJoin pending) {
    runtime.home().save(pending);
    runtime.done(Step.JOIN_KEPT);
    return pending;
  }

  @Override
  public LocalSwarm local() {
    return runtime.local();
  }

  @Override
  public NodeId init(SwarmInitRequest request) {
    boolean force = request.forceNewCluster().orElse(false);
    if (force && runtime.home().isLocked()) {
      throw new RejectedException(Rejection.unavailable(LocalSwarm.IS_LOCKED));
    }
    if (force) {
      cancelWaits();
    } else {
      requireInactive(); // at once, also while a join is under way
    }
    NodeId founder =
        await(
            thread.submit(
                () -> {
                  if (force) {
                    ways.recovery().proceed();
                  }
                  Optional<NodeIdentity> self = runtime.home().identity();
                  if (force && self.isPresent()) {
                    NodeId alone = forced(self.get(), request);
                    ways.init().lockIfAsked(request);
                    return alone;
                  }
                  requireInactive();
                  return ways.init().found(request);
                }),
            CHANGE_SECONDS,
            continues("initialization"));
    if (!isReadyWithin(TimeUnit.SECONDS.toNanos(JOIN_SECONDS))) {
      LOG.log(Level.WARNING, "the swarm is initialized, but this node cannot run tasks yet");
    }
    return founder;
  }

  /** Restores in turn with init, join and leave. */
  Backups.Restorer restorer(SwarmRestore restore) {
    return new Backups.Restorer() {
      @Override
      public void requireEmpty() {
        requireInactive();
      }

      @Override
      public RestoreReport restore(RestoredState backup, RestoreRequest request, boolean rehearse) {
        Future<RestoreReport> done =
            thread.submit(
                () -> {
                  requireInactive();
                  return rehearse
                      ? restore.rehearse(backup, request)
                      : restore.restore(backup, request);
                });
        return await(done, RESTORE_SECONDS, continues("restore"));
      }
    };
  }

  @Override
  public void join(SwarmJoinRequest request) {
    requireInactive();
    PendingJoin pending = ways.join().prepare(request);
    long start = System.nanoTime();
    CompletableFuture<Void> joined = new CompletableFuture<>();
    thread.execute(
        () -> {
          try {
            requireInactive();
            ways.join()
                .goOn(kept(pending))
                .whenComplete((done, failure) -> complete(joined, failure));
          } catch (RuntimeException e) {
            joined.completeExceptionally(e);
          }
        });
    await(joined, JOIN_SECONDS, ways.join()::timeout);
    long left = TimeUnit.SECONDS.toNanos(JOIN_SECONDS) - (System.nanoTime() - start);
    if (!isReadyWithin(left)) {
      throw new RejectedException(JOIN_TIMEOUT);
    }
  }

  /** The next list of the nodes shows this one described and ready, as with Docker. */
  private boolean isReadyWithin(long nanos) {
    return runtime
        .identity()
        .filter(identity -> agent.await(identity.clusterId(), nanos))
        .isPresent();
  }

  private static void complete(CompletableFuture<Void> joined, @Nullable Throwable failure) {
    if (failure == null) {
      joined.complete(null);
    } else {
      joined.completeExceptionally(failure);
    }
  }

  @Override
  public void leave(boolean force) {
    ways.leave().requireAllowed(force);
    cancelWaits();
    await(
        thread.submit(
            () -> {
              ways.recovery().proceed();
              ways.leave().leave();
              return runtime;
            }),
        CHANGE_SECONDS,
        continues("leave"));
    CleanHost.await(
        new AgentDirectory(runtime.home().directory()),
        () -> runtime.identity().isPresent(),
        CleanHost.LIMIT);
  }

  @Override
  public void unlock(String key) {
    runtime.lock().requireLocked(); // at once, also while a join is under way
    await(
        thread.submit(() -> runtime.lock().unlock(key)), CHANGE_SECONDS, () -> Undecided.DEADLINE);
    resume(Optional.empty());
    // The rest may need managers that are locked, too: their turn comes when this one has answered.
    CompletableFuture.runAsync(() -> {}, thread)
        .completeOnTimeout(null, JOIN_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  @Override
  public void awaitSealed() {
    Optional<String> failure =
        await(thread.submit(runtime.lock()::follow), CHANGE_SECONDS, () -> Undecided.DEADLINE);
    if (failure.isPresent()) {
      throw new RejectedException(
          new ByEngine(EngineKind.SYSTEM, "The swarm was updated. " + failure.get()));
    }
  }

  @Override
  public void handedOut(String key) {
    runtime.lock().fetches().handedOut(key);
    CompletableFuture.delayedExecutor(KeyFetches.DELIVERY_MILLIS, TimeUnit.MILLISECONDS, thread)
        .execute(runtime.lock()::follow);
  }

  private void cancelWaits() {
    ways.join().cancel();
    ways.recovery().cancel();
  }

  private void requireInactive() {
    if (runtime.local().state() != LocalSwarm.State.INACTIVE) {
      throw new RejectedException(ALREADY);
    }
  }

  private static Supplier<Rejection> continues(String change) {
    return () ->
        Rejection.unavailable(
            "The %s has not ended yet, and continues. \"docker info\" shows the result."
                .formatted(change));
  }

  private static <T> T await(Future<T> change, long seconds, Supplier<Rejection> late) {
    try {
      return change.get(seconds, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      throw new RejectedException(late.get());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new RejectedException(late.get());
    } catch (ExecutionException e) {
      throw refusal(e.getCause() == null ? e : e.getCause());
    }
  }

  /** A start-up failure of a part carries one line for people; the client reads it, too. */
  private static RuntimeException refusal(Throwable cause) {
    if (cause instanceof RejectedException rejected) {
      return rejected;
    }
    LOG.log(Level.WARNING, "a change of this node's membership failed", cause);
    return new RejectedException(
        new ByEngine(EngineKind.SYSTEM, String.valueOf(cause.getMessage())));
  }

  /** Closes what is open; the membership stays on the disk. */
  @Override
  public void close() {
    cancelWaits();
    thread.shutdownNow();
    try {
      thread.awaitTermination(5, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    runtime.close();
  }
}
