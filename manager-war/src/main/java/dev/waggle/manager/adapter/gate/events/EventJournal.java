package dev.waggle.manager.adapter.gate.events;

import dev.waggle.manager.core.reading.dockerevents.SwarmEvent;
import dev.waggle.manager.core.reading.dockerevents.SwarmEvents;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A ring buffer of this node's newest swarm events, numbered in Raft log order. Each client reads
 * at its own position, so a stalled client holds no memory. Thread-safe.
 */
public final class EventJournal {
  static final int CAPACITY = 4_096;

  /**
   * An event in the ring.
   *
   * @param live false if the Raft log only replayed it, after a restart or on a new manager
   */
  record JournalItem(SwarmEvent event, boolean live) {}

  private final InstantSource clock;
  private final JournalItem[] ring = new JournalItem[CAPACITY];
  private final Set<Runnable> readers = ConcurrentHashMap.newKeySet();
  private long end;
  private String swarm = "";
  private long lastIndex;
  private Optional<ClusterState> liveState = Optional.empty();

  public EventJournal(InstantSource clock) {
    this.clock = clock;
  }

  /** Called before a swarm's Raft log opens, which may replay entries already recorded. */
  public synchronized void onOpening(String swarmId) {
    if (!swarm.equals(swarmId)) {
      swarm = swarmId;
      lastIndex = 0;
      liveState = Optional.empty();
    }
  }

  /** Called on demotion. Events that this node misses from now on are never sent as live. */
  public synchronized void onDemoted() {
    liveState = Optional.empty();
  }

  /**
   * Records an entry's events, on the log's thread. Never waits for a client.
   *
   * @param caughtUp whether the log has finished replaying old entries
   */
  public synchronized void onApplied(Applied entry, boolean caughtUp) {
    if (entry.state().appliedIndex() > lastIndex) {
      append(SwarmEvents.of(entry, clock.instant()), entry.state(), caughtUp);
    }
  }

  /** Like {@link #onApplied}, for a snapshot: records its difference to the previous state. */
  public synchronized void onRestored(ClusterState state, boolean caughtUp) {
    if (state.appliedIndex() > lastIndex) {
      append(
          liveState
              .map(before -> SwarmEvents.between(before, state, clock.instant()))
              .orElse(List.of()),
          state,
          caughtUp);
    }
  }

  private void append(List<SwarmEvent> events, ClusterState state, boolean caughtUp) {
    boolean live = caughtUp || liveState.isPresent();
    liveState = live ? Optional.of(state) : Optional.empty();
    lastIndex = state.appliedIndex();
    for (SwarmEvent event : events) {
      ring[(int) (end++ % CAPACITY)] = new JournalItem(event, live);
    }
    if (!events.isEmpty()) {
      readers.forEach(Runnable::run);
    }
  }

  /** The number that the next event will have. */
  synchronized long end() {
    return end;
  }

  /** Returns the event with a number below {@link #end}; empty if it was overwritten. */
  synchronized Optional<JournalItem> at(long number) {
    return number < end - CAPACITY
        ? Optional.empty()
        : Optional.of(ring[(int) (number % CAPACITY)]);
  }

  /** Registers a callback for new events. It runs on the log's thread and must not block. */
  void watch(Runnable reader) {
    readers.add(reader);
  }

  void unwatch(Runnable reader) {
    readers.remove(reader);
  }

  int readers() {
    return readers.size();
  }

  Instant now() {
    return clock.instant();
  }
}
