package dev.waggle.manager.adapter.raft.library;

import dev.waggle.manager.core.raft.Replica;
import dev.waggle.manager.core.raft.StoredSnapshot;
import java.io.DataInput;
import java.io.DataOutput;
import java.util.Optional;
import org.jgroups.raft.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Waggle's state machine behind the library's interface, which has neither indexes nor terms.
 * Confined to the node's thread.
 */
final class MachineBridge implements StateMachine {
  private final Replica replica;
  private final FailStop failStop;
  private long index;
  private Optional<StoredSnapshot> incomingSnapshot = Optional.empty();

  MachineBridge(Replica replica, FailStop failStop) {
    this.replica = replica;
    this.failStop = failStop;
  }

  void setNextIndex(long next) {
    index = next;
  }

  @Override
  public byte @Nullable [] apply(byte[] bytes, int offset, int length, boolean wantsAnswer) {
    failStop.run(() -> replica.apply(index, RaftMapping.payload(bytes, offset, length)));
    return null;
  }

  /**
   * Runs the library's installation of a snapshot. The state stays here and not in the library's
   * message: a copy of a large one would not fit into the heap.
   */
  void installWith(StoredSnapshot snapshot, Runnable installation) {
    incomingSnapshot = Optional.of(snapshot);
    try {
      installation.run();
    } finally {
      incomingSnapshot = Optional.empty();
    }
  }

  StoredSnapshot incomingSnapshot() {
    return incomingSnapshot.orElseThrow();
  }

  @Override
  public void readContentFrom(DataInput message) {
    failStop.run(() -> replica.restore(incomingSnapshot()));
  }

  @Override
  public void writeContentTo(DataOutput out) {
    throw new UnsupportedOperationException("snapshots are written in the background (G9)");
  }
}
