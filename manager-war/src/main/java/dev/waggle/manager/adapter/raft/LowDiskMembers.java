package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.core.raft.RaftMessage;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Tracks the members that are short of disk space. They add one byte to each append answer, so the
 * leader knows it before its next write. Thread-safe.
 */
final class LowDiskMembers {
  private static final int ANSWER_BYTES =
      RaftMessageCodec.encode(new RaftMessage.AppendAnswer(0, true, 0, 0)).length;
  private static final byte LOW_DISK_FLAG = 1;

  private final String self;
  private final BooleanSupplier isDiskLow;
  private final Set<String> others = ConcurrentHashMap.newKeySet();

  /**
   * @param isDiskLow whether this member is short of disk space; must not block
   */
  LowDiskMembers(String self, BooleanSupplier isDiskLow) {
    this.self = self;
    this.isDiskLow = isDiskLow;
  }

  byte[] encode(RaftMessage message) {
    byte[] body = RaftMessageCodec.encode(message);
    if (!(message instanceof RaftMessage.AppendAnswer) || !isDiskLow.getAsBoolean()) {
      return body;
    }
    byte[] marked = Arrays.copyOf(body, ANSWER_BYTES + 1);
    marked[ANSWER_BYTES] = LOW_DISK_FLAG;
    return marked;
  }

  /** Records the sender's low-disk flag from the message's raw bytes. */
  void onMessage(String from, RaftMessage message, byte[] bytes, int offset, int length) {
    if (!(message instanceof RaftMessage.AppendAnswer)) {
      return;
    }
    if (length > ANSWER_BYTES && (bytes[offset + ANSWER_BYTES] & LOW_DISK_FLAG) != 0) {
      others.add(from);
    } else {
      others.remove(from);
    }
  }

  /** Whether the member is short of disk space. Only a leader knows this of other members. */
  boolean includes(String raftId) {
    return raftId.equals(self) ? isDiskLow.getAsBoolean() : others.contains(raftId);
  }
}
