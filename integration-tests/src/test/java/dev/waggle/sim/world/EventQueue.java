package dev.waggle.sim.world;

import java.util.Comparator;
import java.util.PriorityQueue;

/** Virtual time in milliseconds: events run one by one, ordered by time, then by insertion. */
public final class EventQueue {
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::sequence));
  private long now;
  private long sequence;

  private record Event(long at, long sequence, Runnable what) {}

  public long now() {
    return now;
  }

  public void after(long millis, Runnable what) {
    at(now + millis, what);
  }

  public void at(long millis, Runnable what) {
    events.add(new Event(Math.max(now, millis), sequence++, what));
  }

  /** Runs the next event. If none is due by {@code end}, advances to it and returns false. */
  public boolean runNext(long end) {
    Event next = events.peek();
    if (next == null || next.at > end) {
      now = Math.max(now, end);
      return false;
    }
    events.remove();
    now = next.at;
    next.what.run();
    return true;
  }
}
