package dev.waggle.manager.adapter.gate.upstream;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Notifies waiting requests that the leader may have changed. All share one subscription to {@link
 * LeaderView}, so a finished request leaks no callback there.
 */
public final class LeaderChanges {
  private static final Logger LOG = System.getLogger(LeaderChanges.class.getName());

  private final LeaderView leaders;
  private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;
  private OptionalLong leaderlessNanos = OptionalLong.empty();
  private OptionalLong behindNanos = OptionalLong.empty();

  public LeaderChanges(LeaderView leaders) {
    this.leaders = leaders;
    note();
    subscribe();
  }

  private synchronized void note() {
    boolean manager = leaders.isManager();
    boolean led = leaders.thisNodeLeads() || leaders.leader().isPresent();
    leaderlessNanos = since(leaderlessNanos, manager && !led);
    behindNanos = since(behindNanos, manager && leaders.isStarting());
  }

  private static OptionalLong since(OptionalLong noted, boolean holds) {
    return holds ? OptionalLong.of(noted.orElseGet(System::nanoTime)) : OptionalLong.empty();
  }

  /** Returns how long there has been no leader; zero if there is one, or on a worker. */
  synchronized Duration leaderless() {
    note();
    return age(leaderlessNanos);
  }

  /**
   * Whether this manager is starting, and opened its Raft log less than {@code limit} ago. Without
   * a quorum it may not catch up for days, so after the limit it answers from its own state.
   */
  public synchronized boolean isStartingWithin(Duration limit) {
    note();
    return leaders.isStarting() && age(behindNanos).compareTo(limit) < 0;
  }

  private static Duration age(OptionalLong nanos) {
    return nanos.isPresent()
        ? Duration.ofNanos(System.nanoTime() - nanos.getAsLong())
        : Duration.ZERO;
  }

  private void subscribe() {
    leaders
        .changed()
        .whenCompleteAsync(
            (nothing, failure) -> {
              if (failure != null) {
                LOG.log(Level.WARNING, "the gate no longer gets leader changes", failure);
              } else if (!closed) {
                // Subscribe again first, so that no change is missed while the listeners run.
                subscribe();
                note();
                listeners.forEach(Runnable::run);
              }
            });
  }

  /** Adds a listener, which is called on any thread and must look up what has changed. */
  void add(Runnable listener) {
    listeners.add(listener);
  }

  void remove(Runnable listener) {
    listeners.remove(listener);
  }

  public void close() {
    closed = true;
    listeners.clear();
  }
}
