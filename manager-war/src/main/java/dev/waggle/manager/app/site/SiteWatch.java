package dev.waggle.manager.app.site;

import dev.waggle.manager.core.reading.site.Answer;
import dev.waggle.manager.core.reading.site.SiteSource;
import dev.waggle.manager.core.reading.site.SiteTracker;
import dev.waggle.manager.core.reading.site.SiteTracker.Probe;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.site.SiteCheck;
import dev.waggle.model.site.SiteStatus;
import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Sends the requests that the {@link SiteTracker} asks for. It needs no leader. */
public final class SiteWatch implements SiteSource, AutoCloseable {
  private static final Logger LOG = System.getLogger(SiteWatch.class.getName());
  private static final long TICK_MILLIS = 1_000;
  private static final int THREADS = 16;

  /** A check holds a server thread, so the client asks again for slower answers. */
  private static final long CHECK_WAIT_MILLIS = 1_000;

  /** A site that is slower than this counts with its last regular answer. */
  private static final long BEFORE_WAIT_MILLIS = 5_000;

  private final Supplier<Optional<ClusterState>> state;
  private final SiteTracker tracker = new SiteTracker();
  private final Thread thread = Threads.daemon("waggle-site-watch", this::run);

  /**
   * Two pools, so that no deploy waits behind the regular requests to sites that hang. Each queues
   * at most one request for each site.
   */
  private final ThreadPoolExecutor regular = Threads.pool("waggle-site-request", THREADS);

  private final ThreadPoolExecutor urgent = Threads.pool("waggle-site-request", THREADS);

  /**
   * @param state empty on a worker
   */
  public SiteWatch(Supplier<Optional<ClusterState>> state) {
    this.state = state;
  }

  public void start() {
    thread.start();
  }

  private void run() {
    while (!regular.isShutdown()) {
      try {
        TimeUnit.MILLISECONDS.sleep(TICK_MILLIS);
        tick();
      } catch (InterruptedException _) {
        return;
      } catch (RuntimeException e) {
        LOG.log(Level.WARNING, "cannot check the sites: retrying", e);
      }
    }
  }

  private synchronized void tick() {
    update();
    tracker.due(now()).forEach(probe -> regular.execute(() -> send(probe)));
  }

  private void update() {
    tracker.update(state.get().orElseGet(ClusterState::empty), now());
  }

  private void send(Probe probe) {
    long sent = now();
    Answer answer =
        probe
            .visit()
            .run((page, port, cookies) ->
                SiteRequest.send(page, port, cookies, SiteRequest.TIMEOUT));
    synchronized (this) {
      update(); // the answer may be that of a revision which was stored meanwhile
      tracker.record(probe, sent, answer);
      notifyAll();
    }
  }

  @Override
  public synchronized List<SiteStatus> statuses() {
    update();
    return tracker.statuses();
  }

  @Override
  public synchronized List<Long> replacedWhileDown(String stack) {
    update();
    return tracker.replacedWhileDown(stack);
  }

  @Override
  public synchronized void askBefore(String stack, boolean keepsRevision) {
    update();
    long began = now();
    tracker.dueBefore(stack, began).forEach(probe -> urgent.execute(() -> send(probe)));
    boolean mayWait = true;
    while (mayWait && tracker.lacksAnswers(stack, began)) {
      mayWait = awaitAnswer(began + BEFORE_WAIT_MILLIS);
    }
    if (keepsRevision) {
      tracker.beginRestart(stack);
    }
  }

  @Override
  public synchronized SiteCheck check(String stack, SiteCheck.Request request) {
    long end = now() + CHECK_WAIT_MILLIS;
    while (true) {
      update();
      tracker.due(stack, request, now()).forEach(probe -> urgent.execute(() -> send(probe)));
      SiteCheck check = tracker.check(stack, request, now());
      if (check.with(SiteCheck.Outcome.PENDING).isEmpty() || !awaitAnswer(end)) {
        return check;
      }
    }
  }

  /** Returns false if the time was up, or the thread is interrupted. */
  private synchronized boolean awaitAnswer(long endMillis) {
    long left = endMillis - now();
    try {
      TimeUnit.MILLISECONDS.timedWait(this, left);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
    return left > 0;
  }

  private static long now() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  @Override
  public void close() {
    regular.shutdownNow();
    urgent.shutdownNow();
    Threads.end(Duration.ofSeconds(2), thread);
  }
}
