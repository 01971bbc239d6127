package dev.waggle.manager.adapter.gate.access;

import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.node.Hosting;
import dev.waggle.node.WorkLimiter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The server's threads that people at the console hold. They are counted in the server, because a
 * request keeps its thread also when its client has left. Thread-safe.
 */
public final class SessionThreads {
  /** Fewer than any queue in the server admits, so that one session fills none of them. */
  private static final int RUNNING = 3;

  /** With those that wait. A browser sends six requests at once. */
  private static final int PER_SESSION = 8;

  /**
   * Half of the 64 threads that the node's own server has; a shared one may have only 32. The rest
   * serve the nodes and the API socket, where a stolen session is ended.
   */
  private static final int IN_ALL = Hosting.shared() ? 16 : 32;

  private static final int BELOW_ADMINISTRATOR = Hosting.shared() ? 10 : 20;

  private static final Duration PATIENCE = Duration.ofSeconds(20);

  private final SharedPool threads = SharedPool.ofPeople(IN_ALL, BELOW_ADMINISTRATOR, PER_SESSION);
  private final Map<ConsoleSessionId, WorkLimiter> sessions = new HashMap<>();

  /** Waits for the session's turn, and returns what ends it; empty if there is none. */
  public Optional<Runnable> take(Caller.Person person) {
    Optional<WorkLimiter> entered = enter(person);
    if (entered.isPresent() && !entered.get().take()) {
      leave(person);
      return Optional.empty();
    }
    return entered.map(
        turns ->
            () -> {
              turns.giveBack();
              leave(person);
            });
  }

  private synchronized Optional<WorkLimiter> enter(Caller.Person person) {
    return threads.enter(person)
        ? Optional.of(
            sessions.computeIfAbsent(
                person.session(),
                first -> new WorkLimiter(RUNNING, PER_SESSION - RUNNING, PATIENCE)))
        : Optional.empty();
  }

  private synchronized void leave(Caller.Person person) {
    threads.leave(person);
    if (threads.heldBy(person) == 0) {
      sessions.remove(person.session());
    }
  }
}
