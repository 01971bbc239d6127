package dev.waggle.manager.core.raft;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * The writing of a member's own snapshots, one at a time: they are staged in the same file.
 * Confined to the node's thread.
 */
final class Snapshots {
  private static final long MAX_TAIL_BYTES = 4 << 20;

  private final RaftLog log;
  private final Background background;
  private final int maxTailEntries;
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private boolean writing;

  Snapshots(RaftLog log, Background background, RaftTuning tuning) {
    this.log = log;
    this.background = background;
    this.maxTailEntries = tuning.slowFollowerEntries();
  }

  boolean isWriting() {
    return writing;
  }

  /** Runs the action as soon as no snapshot is being written. */
  void whenIdle(Runnable next) {
    if (writing) {
      waiting.add(next);
    } else {
      next.run();
    }
  }

  /**
   * Captures the state as of {@code index} now; it is encoded, encrypted and fsynced in the
   * background, so that the log goes on meanwhile.
   */
  void begin(long index, List<String> voters, Supplier<byte[]> state) {
    writing = true;
    StoredSnapshot snapshot = new StoredSnapshot(index, log.termAt(index), voters, state);
    background.run(() -> log.stage(snapshot), () -> onStaged(snapshot));
  }

  private void onStaged(StoredSnapshot snapshot) {
    writing = false;
    // A newer snapshot from the leader may have been installed meanwhile.
    if (snapshot.index() > log.snapshotIndex()) {
      log.compact(snapshot, newBase(snapshot.index()));
    }
    while (!writing && !waiting.isEmpty()) {
      waiting.remove().run();
    }
  }

  /** Returns the index to compact up to. Some entries stay, for members that lag only a little. */
  private long newBase(long index) {
    long base = index;
    long tailBytes = 0;
    while (base > log.base() && index - base < maxTailEntries) {
      tailBytes += log.entry(base).length();
      if (tailBytes > MAX_TAIL_BYTES) {
        return base;
      }
      base--;
    }
    return base;
  }
}
