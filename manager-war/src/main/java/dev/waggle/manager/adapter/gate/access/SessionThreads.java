package dev.waggle.manager.adapter.gate.access;

import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.node.Hosting;
import dev.waggle.node.WorkLimiter;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the server threads that console users hold. They are counted in the server, not in the
 * gate, because a request keeps its thread after its client disconnects. Thread-safe.
 */
public final class SessionThreads {
  /** Running requests per session: too few to fill any queue in the server. */
  private static final int MAX_RUNNING = 3;

  /** Running and waiting requests per session. A browser sends six at once. */
  private static final int PER_SESSION = 8;

  /**
   * The limit for all sessions: half of the server's threads (64; a shared server may have 32). The
   * rest serve the nodes and the API socket, so that a stolen session can always be revoked.
   */
  private static final int MAX_TOTAL = Hosting.shared() ? 16 : 32;

  private static final int MAX_NON_ADMIN = Hosting.shared() ? 10 : 20;

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final SharedPool threads = SharedPool.consoleOnly(MAX_TOTAL, MAX_NON_ADMIN, PER_SESSION);
  private final Map<ConsoleSessionId, WorkLimiter> sessions = new HashMap<>();

  /** Waits for a permit of the session. Returns its release action; empty if overloaded. */
  public Optional<Runnable> acquire(Caller.ConsoleUser consoleUser) {
    Optional<WorkLimiter> limiter = enter(consoleUser);
    if (limiter.isPresent() && !limiter.get().tryAcquire()) {
      leave(consoleUser);
      return Optional.empty();
    }
    return limiter.map(permits ->
        () -> {
          permits.release();
          leave(consoleUser);
        });
  }

  private synchronized Optional<WorkLimiter> enter(Caller.ConsoleUser consoleUser) {
    return threads.enter(consoleUser)
        ? Optional.of(
            sessions.computeIfAbsent(
                consoleUser.session(),
                _ -> new WorkLimiter(MAX_RUNNING, PER_SESSION - MAX_RUNNING, TIMEOUT)))
        : Optional.empty();
  }

  private synchronized void leave(Caller.ConsoleUser consoleUser) {
    threads.leave(consoleUser);
    if (threads.heldBy(consoleUser) == 0) {
      sessions.remove(consoleUser.session());
    }
  }
}
