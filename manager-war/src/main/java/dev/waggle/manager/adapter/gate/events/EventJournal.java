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
 * The newest swarm events of this node, numbered in the order of the log. All clients read the same
 * ring, each at its own number, so a client that does not read holds nothing. Thread-safe.
 */
public final class EventJournal {
  static final int KEPT = 4_096;

  /**
   * An event in the ring.
   *
   * @param news false if the log only repeated it, at a start or for a new manager
   */
  record Noted(SwarmEvent event, boolean news) {}

  private final InstantSource clock;
  private final Noted[] ring = new Noted[KEPT];
  private final Set<Runnable> readers = ConcurrentHashMap.newKeySet();
  private long end;
  private String swarm = "";
  private long through;
  private Optional<ClusterState> followed = Optional.empty();

  public EventJournal(InstantSource clock) {
    this.clock = clock;
  }

  /** A log of that swarm is about to open. It may repeat entries that are noted already. */
  public synchronized void opening(String swarmId) {
    if (!swarm.equals(swarmId)) {
      swarm = swarmId;
      through = 0;
      followed = Optional.empty();
    }
  }

  /** This node is no manager any more: what it misses from now on will never be news. */
  public synchronized void retired() {
    followed = Optional.empty();
  }

  /**
   * Notes an entry, on the log's thread; waits for no client.
   *
   * @param caughtUp whether the log has gone past what happened before it opened
   */
  public synchronized void applied(Applied entry, boolean caughtUp) {
    if (entry.state().appliedIndex() > through) {
      note(SwarmEvents.of(entry, clock.instant()), entry.state(), caughtUp);
    }
  }

  /** The same for a snapshot, of which clients get the difference. */
  public synchronized void restored(ClusterState state, boolean caughtUp) {
    if (state.appliedIndex() > through) {
      note(
          followed
              .map(before -> SwarmEvents.between(before, state, clock.instant()))
              .orElse(List.of()),
          state,
          caughtUp);
    }
  }

  private void note(List<SwarmEvent> events, ClusterState state, boolean caughtUp) {
    boolean news = caughtUp || followed.isPresent();
    followed = news ? Optional.of(state) : Optional.empty();
    through = state.appliedIndex();
    for (SwarmEvent event : events) {
      ring[(int) (end++ % KEPT)] = new Noted(event, news);
    }
    if (!events.isEmpty()) {
      readers.forEach(Runnable::run);
    }
  }

  /** The number that the next event will have. */
  synchronized long end() {
    return end;
  }

  /** The event of a number below {@link #end}; empty if a newer one has taken its place. */
  synchronized Optional<Noted> at(long number) {
    return number < end - KEPT ? Optional.empty() : Optional.of(ring[(int) (number % KEPT)]);
  }

  /** The reader runs on the log's thread after new events, and must only hand over. */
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
