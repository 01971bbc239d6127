package dev.waggle.manager.adapter.raft.library;

import dev.waggle.manager.core.raft.LogEntry;
import dev.waggle.manager.core.raft.RaftMessage;
import java.util.ArrayDeque;

/**
 * Tracks the appends in flight to one member (L1). jgroups-raft has no flow control: it sends each
 * batch to all members, and resends their backlog whenever it is idle. Times are milliseconds.
 */
final class SendWindow {
  /** The most payload in flight to one member. More has caused an OutOfMemoryError. */
  static final long MAX_BYTES = 4 << 20;

  private static final int MAX_MESSAGES = 64;
  private static final long SNAPSHOT_PAUSE = 5_000;

  private record Sent(long last, long bytes) {}

  private final ArrayDeque<Sent> unacknowledged = new ArrayDeque<>();
  private long bytes;

  /** Until an append is accepted, only one may be in flight. */
  private boolean probing = true;

  /** Whether the member has responded since the last retransmission. */
  private boolean responsive = true;

  /** When the oldest append in flight was sent, or the one before it acknowledged. */
  private long progressAt;

  private long snapshotAt = Long.MIN_VALUE / 2;

  boolean isEmpty() {
    return unacknowledged.isEmpty();
  }

  /**
   * Whether a new batch may be pipelined after those in flight. If not, the member gets it when the
   * window is empty again.
   *
   * @param matchIndex the last index that the member has acknowledged
   */
  boolean hasRoomFor(RaftMessage.Append batch, long matchIndex) {
    long end = isEmpty() ? matchIndex : unacknowledged.getLast().last();
    return !probing
        && batch.prevIndex() == end
        && unacknowledged.size() < MAX_MESSAGES
        && bytes < MAX_BYTES;
  }

  void onSent(long now, RaftMessage.Append append) {
    if (isEmpty()) {
      progressAt = now;
    }
    long payload = append.entries().stream().mapToLong(LogEntry::length).sum();
    unacknowledged.add(new Sent(append.prevIndex() + append.entries().size(), payload));
    bytes += payload;
  }

  void onAnswer() {
    responsive = true;
  }

  /** Records an acknowledgement, which must be higher than the member's previous one. */
  void onAck(long now, long index) {
    probing = false;
    progressAt = now;
    while (!isEmpty() && unacknowledged.getFirst().last() <= index) {
      bytes -= unacknowledged.removeFirst().bytes();
    }
  }

  /** Forgets the appends in flight, because they are lost or will be refused. */
  void clear() {
    probing = true;
    unacknowledged.clear();
    bytes = 0;
  }

  /**
   * Forgets appends that were not acknowledged in time, so that they are resent. A silent member
   * gets heartbeats only: anything else would pile up on a link that is cut.
   */
  void expire(long now, long timeout) {
    if (responsive && !isEmpty() && now - progressAt > timeout) {
      responsive = false;
      clear();
    }
  }

  /** A snapshot is not sent to the same member again within five seconds, or while it is silent. */
  boolean tryStartSnapshot(long now) {
    if (!responsive || now - snapshotAt < SNAPSHOT_PAUSE) {
      return false;
    }
    snapshotAt = now;
    responsive = false;
    return true;
  }
}
