package dev.waggle.manager.adapter.gate.upstream;

import dev.waggle.node.Threads;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Notifies waiting requests that the leader may have changed. All share one subscription to {@link
 * LeaderView}, so a finished request leaks no callback there.
 */
public final class LeaderChanges {
  private static final Logger LOG = System.getLogger(LeaderChanges.class.getName());

  private final LeaderView leaders;
  private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
  private volatile boolean closed;
  private OptionalLong leaderlessSince = OptionalLong.empty();
  private OptionalLong startingSince = OptionalLong.empty();

  public LeaderChanges(LeaderView leaders) {
    this.leaders = leaders;
    refresh();
    subscribe();
  }

  private synchronized void refresh() {
    boolean manager = leaders.isManager();
    boolean hasLeader = leaders.thisNodeLeads() || leaders.leader().isPresent();
    leaderlessSince = since(leaderlessSince, manager && !hasLeader);
    startingSince = since(startingSince, manager && leaders.isStarting());
  }

  private static OptionalLong since(OptionalLong start, boolean active) {
    return active ? OptionalLong.of(start.orElseGet(System::nanoTime)) : OptionalLong.empty();
  }

  /** Returns how long there has been no leader; zero if there is one, or on a worker. */
  synchronized Duration timeLeaderless() {
    refresh();
    return age(leaderlessSince);
  }

  /**
   * Whether this manager is starting, and opened its Raft log less than {@code limit} ago. Without
   * a quorum it may not catch up for days, so after the limit it answers from its own state.
   */
  public synchronized boolean isStartingWithin(Duration limit) {
    refresh();
    return leaders.isStarting() && age(startingSince).compareTo(limit) < 0;
  }

  private static Duration age(OptionalLong nanos) {
    return nanos.isPresent()
        ? Duration.ofNanos(System.nanoTime() - nanos.getAsLong())
        : Duration.ZERO;
  }

  private void subscribe() {
    leaders
        .changed()
        .whenCompleteAsync((_, failure) -> onChange(failure), Threads.perTask("gate-leader"));
  }

  private void onChange(@Nullable Throwable failure) {
    if (failure != null) {
      LOG.log(Level.WARNING, "the gate no longer gets leader changes", failure);
    } else if (!closed) {
      // Subscribe again first, so that no change is missed while the listeners run.
      subscribe();
      refresh();
      listeners.forEach(Runnable::run);
    }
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
