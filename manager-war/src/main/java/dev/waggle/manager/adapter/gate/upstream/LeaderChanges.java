package dev.waggle.manager.adapter.gate.upstream;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells requests that wait for a leader, or for a leader's answer, that it may be another now. One
 * subscription for all of them: a request that ends leaves nothing behind at {@link LeaderView}.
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

  /** How long nobody has led; zero while somebody does, and on a node that is no manager. */
  synchronized Duration leaderless() {
    note();
    return age(leaderlessNanos);
  }

  /**
   * Whether this manager is starting, and its log has not been open for that long. One without a
   * quorum may stay behind for days; it then answers with what it knows.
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
                // Subscribed again first: a change during the round below is not missed.
                subscribe();
                note();
                listeners.forEach(Runnable::run);
              }
            });
  }

  /** The listener is called on any thread, until removed; it looks for itself what changed. */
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
