package dev.waggle.manager.core.leader;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/**
 * The commands that wait for a round, in lanes that are served round-robin. While a large service
 * starts, a thousand reports may wait. In a single queue no client could write before its deadline,
 * and no agent could open a session.
 */
final class CommandQueue {
  /** Within a lane, commands keep the order of their arrival. */
  enum Lane {
    SESSIONS,
    REPORTS,
    OTHERS
  }

  private final Deque<WaitingCommand<?>> sessions = new ArrayDeque<>();
  private final Deque<WaitingCommand<?>> reports = new ArrayDeque<>();
  private final Deque<WaitingCommand<?>> others = new ArrayDeque<>();
  private final List<Deque<WaitingCommand<?>>> lanes = List.of(others, sessions, reports);
  private int nextLane;

  void add(Lane lane, WaitingCommand<?> waiting) {
    of(lane).addLast(waiting);
  }

  int size(Lane lane) {
    return of(lane).size();
  }

  boolean isEmpty() {
    return others.isEmpty() && sessions.isEmpty() && reports.isEmpty();
  }

  /** Returns the next command. The queue must not be empty. */
  WaitingCommand<?> first() {
    return lanes.get(next()).getFirst();
  }

  void removeFirst() {
    int lane = next();
    lanes.get(lane).removeFirst();
    nextLane = (lane + 1) % lanes.size();
  }

  void removeAnswered() {
    lanes.forEach(lane -> lane.removeIf(WaitingCommand::isAnswered));
  }

  Stream<WaitingCommand<?>> stream() {
    return lanes.stream().flatMap(Deque::stream);
  }

  private int next() {
    for (int step = 0; step < lanes.size(); step++) {
      int lane = (nextLane + step) % lanes.size();
      if (!lanes.get(lane).isEmpty()) {
        return lane;
      }
    }
    throw new IllegalStateException("no command waits");
  }

  private Deque<WaitingCommand<?>> of(Lane lane) {
    return switch (lane) {
      case SESSIONS -> sessions;
      case REPORTS -> reports;
      case OTHERS -> others;
    };
  }
}
