package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.node.Hosting;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The limit on concurrent large responses. Each holds a server thread and the state that it shows
 * until its client has read it. The limit keeps the other threads free for small requests.
 * Thread-safe.
 */
final class AnswerLimiter {
  /** Of the 64 threads that the node's own server has; a shared one may have half as many. */
  static final int AT_ONCE = Hosting.shared() ? 4 : 24;

  static final int WAITING = Hosting.shared() ? 4 : 16;
  static final Duration PATIENCE = Duration.ofSeconds(10);

  private final Semaphore free;
  private final Semaphore places;
  private final Duration patience;

  /**
   * @param atOnce so many have their turn
   * @param waiting so many more may wait for theirs
   * @param patience how long they do
   */
  AnswerLimiter(int atOnce, int waiting, Duration patience) {
    this.free = new Semaphore(atOnce, true);
    this.places = new Semaphore(waiting);
    this.patience = patience;
  }

  /**
   * Waits for a turn, which ends with {@link #giveBack}.
   *
   * @throws RejectedException 503, if it would be too long
   */
  void take() {
    if (!free.tryAcquire() && !isMyTurnSoon()) {
      throw new RejectedException(
          Rejection.unavailable("too many large responses in progress: try again in a moment"));
    }
  }

  private boolean isMyTurnSoon() {
    if (!places.tryAcquire()) {
      return false;
    }
    try {
      return free.tryAcquire(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      places.release();
    }
  }

  void giveBack() {
    free.release();
  }
}
