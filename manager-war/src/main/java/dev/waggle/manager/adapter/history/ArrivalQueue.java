package dev.waggle.manager.adapter.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A bounded queue of entries that await writing to the history. Producers never block. Waits are
 * not ended by interrupts, which would close the database's file. Thread-safe.
 */
final class ArrivalQueue {
  private final int limit;
  private final Deque<QueuedEntry> queue = new ArrayDeque<>();
  private int weight;
  private int wakeWeight = 1;

  // Running totals of arrivals: offered >= taken >= settled.
  private long offered;
  private long taken;
  private long settled;

  /** A reader waits until this many arrivals are settled. */
  private long flushTarget;

  private boolean woken;
  private boolean closed;

  /**
   * @param limit the maximum number of rows plus entries
   */
  ArrivalQueue(int limit) {
    this.limit = limit;
  }

  /** Adds the arrival. Returns false if full or closed. An empty queue accepts any size. */
  synchronized boolean offer(QueuedEntry arrival) {
    if (closed || weight > 0 && weight + arrival.weight() > limit) {
      return false;
    }
    queue.addLast(arrival);
    weight += arrival.weight();
    offered++;
    if (weight >= wakeWeight) {
      notifyAll();
    }
    return true;
  }

  /**
   * Takes a batch of about {@code rows} rows of one log. Waits for a first arrival, then briefly
   * for more unless a reader is waiting. Returns an empty list if nothing has arrived by the
   * timeout, {@link #wake} or {@link #close}.
   */
  synchronized List<QueuedEntry> take(int rows, long waitMillis, long gatherMillis)
      throws InterruptedException {
    awaitWeight(1, waitMillis);
    if (weight > 0) {
      awaitWeight(rows, gatherMillis);
    }
    woken = false;
    return poll(rows);
  }

  /** Like {@link #take}, without waiting. */
  synchronized List<QueuedEntry> poll(int rows) {
    List<QueuedEntry> batch = new ArrayList<>();
    int batchWeight = 0;
    while (!queue.isEmpty()
        && batchWeight < rows
        && (batch.isEmpty() || batch.getFirst().line().equals(queue.getFirst().line()))) {
      QueuedEntry next = queue.removeFirst();
      weight -= next.weight();
      batchWeight += next.weight();
      batch.add(next);
    }
    taken += batch.size();
    return batch;
  }

  /** Marks all taken arrivals as settled: written or dropped. */
  synchronized void markSettled() {
    settled = taken;
    notifyAll();
  }

  /** Waits until all earlier arrivals are settled, or the timeout. Cuts batching short. */
  synchronized void awaitSettled(long millis) throws InterruptedException {
    long target = offered;
    flushTarget = Math.max(flushTarget, target);
    notifyAll();
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    for (long left = millis;
        left > 0 && settled < target && !closed;
        left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())) {
      wait(left);
    }
  }

  private synchronized void awaitWeight(int minWeight, long millis) throws InterruptedException {
    wakeWeight = minWeight;
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    for (long left = millis;
        left > 0
            && weight < minWeight
            && (weight == 0 || taken >= flushTarget)
            && !woken
            && !closed;
        left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())) {
      wait(left);
    }
  }

  /** Sleeps for the given time, or until the queue is closed. */
  synchronized void pause(long millis) throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    for (long left = millis;
        left > 0 && !closed;
        left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())) {
      wait(left);
    }
  }

  synchronized void wake() {
    woken = true;
    notifyAll();
  }

  /** Rejects new arrivals. Queued ones can still be taken. */
  synchronized void close() {
    closed = true;
    notifyAll();
  }

  synchronized boolean isClosed() {
    return closed;
  }

  synchronized int weight() {
    return weight;
  }
}
