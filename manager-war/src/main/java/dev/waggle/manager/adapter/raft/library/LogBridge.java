package dev.waggle.manager.adapter.raft.library;

import dev.waggle.manager.core.raft.RaftLog;
import dev.waggle.manager.core.raft.Replica;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jgroups.Address;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;
import org.jspecify.annotations.Nullable;

/**
 * Waggle's log behind the library's interface, so that the files keep their format, checksums and
 * encryption. The library may not change terms or votes, or compact the log.
 */
final class LogBridge implements Log {
  private final Replica replica;
  private final RaftLog log;
  private final MachineBridge machine;
  private final FailStop failStop;

  LogBridge(Replica replica, MachineBridge machine, FailStop failStop) {
    this.replica = replica;
    this.log = replica.log();
    this.machine = machine;
    this.failStop = failStop;
  }

  @Override
  public long append(long index, LogEntries entries) {
    failStop.run(() -> replica.append(index, RaftMapping.fromLibrary(entries)));
    return log.lastAppended();
  }

  @Override
  public void deleteAllEntriesStartingFrom(long index) {
    failStop.run(() -> replica.truncateFrom(index));
  }

  @Override
  public Log commitIndex(long index) {
    failStop.run(() -> log.commitIndex(index));
    return this;
  }

  @Override
  public long commitIndex() {
    return log.commitIndex();
  }

  /** The first entry with a payload: a member that needs an earlier one gets the snapshot. */
  @Override
  public long firstAppended() {
    return log.base() + 1;
  }

  @Override
  public long lastAppended() {
    return log.lastAppended();
  }

  @Override
  public @Nullable LogEntry get(long index) {
    if (index < Math.max(1, log.base()) || index > log.lastAppended()) {
      return null;
    }
    return index == log.base()
        ? new LogEntry(log.termAt(index), null)
        : RaftMapping.toLibrary(log.entry(index));
  }

  @Override
  public void forEach(ObjLongConsumer<LogEntry> each) {
    forEach(each, firstAppended(), lastAppended());
  }

  @Override
  public void forEach(ObjLongConsumer<LogEntry> each, long from, long to) {
    for (long i = Math.max(from, firstAppended()); i <= Math.min(to, lastAppended()); i++) {
      each.accept(RaftMapping.toLibrary(log.entry(i)), i);
    }
  }

  /** Returns the payload size of the entries after the last snapshot. */
  @Override
  public long sizeInBytes() {
    return bytesAfter(log.snapshotIndex());
  }

  long bytesAfter(long index) {
    long bytes = 0;
    for (long i = index + 1; i <= log.lastAppended(); i++) {
      bytes += log.entry(i).length();
    }
    return bytes;
  }

  /** Does nothing: {@link #reinitializeTo} stores the snapshot once it has been restored. */
  @Override
  public void setSnapshot(ByteBuffer voters) {}

  @Override
  public void reinitializeTo(long index, LogEntry last) {
    failStop.run(() -> replica.storeSnapshot(machine.incomingSnapshot()));
  }

  @Override
  public long currentTerm() {
    return log.currentTerm();
  }

  /** Only checks the term, because the election code has already stored it. */
  @Override
  public Log currentTerm(long term) {
    if (term != log.currentTerm()) {
      throw new AssertionError("the library enters term " + term + " in " + log);
    }
    return this;
  }

  @Override
  public @Nullable Address votedFor() {
    return null;
  }

  @Override
  public Log votedFor(@Nullable Address member) {
    throw new UnsupportedOperationException("the library does not vote");
  }

  @Override
  public ByteBuffer getSnapshot() {
    throw new UnsupportedOperationException("snapshots are read by GuardedRaft");
  }

  @Override
  public void truncate(long index) {
    throw new UnsupportedOperationException("the log is compacted by Replica");
  }

  @Override
  public void init(String name, Map<String, String> arguments) {
    throw new UnsupportedOperationException("the log is opened by RaftGroup");
  }

  @Override
  public void close() {
    throw new UnsupportedOperationException("the log is closed by RaftGroup");
  }

  @Override
  public void delete() {
    throw new UnsupportedOperationException("the library deletes no log");
  }

  /** Ignored: fsync is always on. */
  @Override
  public Log useFsync(boolean wanted) {
    return this;
  }

  @Override
  public boolean useFsync() {
    return true;
  }
}
