package dev.waggle.manager.adapter.raft.disk;

import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.LogEntry;
import dev.waggle.manager.core.raft.LostRecord;
import dev.waggle.manager.core.raft.RaftLog;
import dev.waggle.manager.core.raft.RaftRules;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.manager.core.raft.StoredSnapshot;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The log of one member: entries since the last snapshot in memory, all of it on disk with
 * checksums, encrypted. Every change but the commit index is fsynced before the call returns.
 *
 * <p>Fail-stop: after an I/O error each further change throws {@link LogFailedException}, so that
 * nothing is acknowledged that is not on disk. Refuses to open a damaged log, unless only a last
 * record beyond the known commit index is damaged, which {@link #lostRecord()} reports (R14).
 *
 * <p>The entries follow index {@code base}, for which only the term is kept. Thread-safe.
 */
public final class ChecksummedLog implements RaftLog, Closeable {
  private static final System.Logger LOG = System.getLogger(ChecksummedLog.class.getName());

  private final LogFiles files;
  private volatile LogCipher cipher;
  private final List<LogEntry> entries;
  private long base;
  private long baseTerm;
  private long commit;
  private LogMeta meta;
  private Optional<StoredSnapshot> snapshot;
  private volatile Optional<LogFailedException> failure = Optional.empty();
  private boolean closed;

  private ChecksummedLog(LogFiles files, LogCipher cipher, LogContent content) {
    this.files = files;
    this.cipher = cipher;
    this.entries = new ArrayList<>(content.entries());
    this.base = content.base();
    this.baseTerm = content.baseTerm();
    this.commit = content.commit();
    this.meta = content.meta();
    this.snapshot = content.snapshot();
  }

  /** Opens the log, or creates it if there is none. */
  public static ChecksummedLog open(LogFiles files, LogCipher cipher) {
    return open(files, cipher, true);
  }

  /**
   * Loads and verifies the log, and takes ownership of {@code files}.
   *
   * @param mayBeNew whether a missing or empty log is allowed; otherwise it counts as damaged
   * @throws DamagedLogException if the log is unusable
   * @throws RaftStartException if it is of a newer format or cannot be read
   */
  public static ChecksummedLog open(LogFiles files, LogCipher cipher, boolean mayBeNew) {
    return open(files, cipher, mayBeNew, RaftRules.ALL);
  }

  /**
   * @param rules {@link RaftRules#ALL}, except in tests
   */
  public static ChecksummedLog open(
      LogFiles files, LogCipher cipher, boolean mayBeNew, RaftRules rules) {
    try {
      return new ChecksummedLog(files, cipher, LogLoader.load(files, cipher, mayBeNew, rules));
    } catch (IOException e) {
      throw new RaftStartException("cannot read the Raft log (" + e + "): check the disk", e);
    }
  }

  /** The term of the entry at an index, 0 at index 0, -1 where the log does not know it. */
  @Override
  public synchronized long termAt(long index) {
    if (index == 0 || index == base) {
      return index == 0 ? 0 : baseTerm;
    }
    return index < base || index > lastAppended() ? -1 : entry(index).term();
  }

  /** Returns the index before the first entry: 0, or an index that the snapshot covers. */
  @Override
  public synchronized long base() {
    return base;
  }

  @Override
  public synchronized Optional<String> vote() {
    return meta.vote();
  }

  @Override
  public synchronized void vote(long term, Optional<String> candidate) {
    boolean changesVote = term == meta.term() && meta.vote().isPresent();
    if (term < meta.term() || (changesVote && !meta.vote().equals(candidate))) {
      throw new AssertionError("term " + term + " vote " + candidate + " after " + meta);
    }
    if (term != meta.term() || !candidate.equals(meta.vote())) {
      writeMeta(meta.inTerm(term, candidate));
    }
  }

  @Override
  public synchronized Optional<LostRecord> lostRecord() {
    return meta.lost();
  }

  @Override
  public synchronized void clearLost() {
    if (meta.lost().isPresent()) {
      writeMeta(meta.withLost(Optional.empty()));
    }
  }

  @Override
  public synchronized void abandonLost(String why) {
    Optional<LostRecord> lostRecord = meta.lost();
    clearLost();
    lostRecord.ifPresent(lost ->
        LOG.log(
            System.Logger.Level.WARNING,
            "this manager continues without the unreadable entry {0} of the Raft log: {1}",
            lost.index(),
            why));
  }

  @Override
  public synchronized Optional<StoredSnapshot> snapshot() {
    return snapshot;
  }

  @Override
  public void stage(StoredSnapshot local) {
    try {
      files.stage(LogLoader.SNAPSHOT, SnapshotFile.encode(local, cipher));
    } catch (IOException e) {
      throw LogFailedException.harmless("write a snapshot", e);
    }
  }

  @Override
  public synchronized void compact(StoredSnapshot local, long newBase) {
    if (local.index() > commit
        || newBase > local.index()
        || termAt(local.index()) != local.term()) {
      throw new AssertionError(local + " with base " + newBase + " in " + this);
    }
    writeOrStop(
        "install the snapshot",
        () -> {
          files.keepPrevious(LogLoader.SNAPSHOT);
          files.commitStaged(LogLoader.SNAPSHOT);
        });
    snapshot = Optional.of(local);
    rebase(Math.max(base, newBase));
  }

  /** Writes the snapshot before the entries. After a crash, the next start finishes (R7). */
  @Override
  public synchronized void install(StoredSnapshot received) {
    if (received.index() <= commit) {
      throw new AssertionError(received + " into " + this);
    }
    writeOrStop(
        "write the snapshot",
        () -> {
          files.keepPrevious(LogLoader.SNAPSHOT);
          files.replace(LogLoader.SNAPSHOT, SnapshotFile.encode(received, cipher));
        });
    snapshot = Optional.of(received);
    if (termAt(received.index()) == received.term()) {
      rebase(received.index());
    } else {
      resetTo(received.index(), received.term());
    }
    commitIndex(received.index());
  }

  /**
   * Re-encrypts all files with a cipher that can also read the current ones. Must not run
   * concurrently with {@link #stage}. A full disk is harmless: each file stays readable.
   */
  public void reseal(LogCipher next) {
    cipher = next;
    // Encoding is slow, so it runs without the lock and the log stays available.
    snapshot()
        .ifPresent(current -> overwriteIfCurrent(current, SnapshotFile.encode(current, next)));
    synchronized (this) {
      overwrite(LogLoader.ENTRIES, EntriesFile.encode(base, baseTerm, entries, commit, next));
    }
  }

  private synchronized void overwriteIfCurrent(StoredSnapshot current, ByteBuffer content) {
    if (snapshot.equals(Optional.of(current))) {
      overwrite(LogLoader.SNAPSHOT, content);
    }
  }

  /** Replaces the file and its {@code .prev} copy. */
  private void overwrite(String name, ByteBuffer content) {
    String action = "write its " + name + " with a new key";
    writeOrStop(
        action,
        () -> {
          try {
            files.replace(name, content);
          } catch (IOException e) {
            if (FileWrites.lacksSpace(e)) {
              throw LogFailedException.harmless(action, e);
            }
            throw e;
          }
          files.keepPrevious(name);
        });
  }

  private void rebase(long newBase) {
    if (newBase == base) {
      return;
    }
    baseTerm = termAt(newBase);
    entries.subList(0, (int) (newBase - base)).clear();
    base = newBase;
    rewriteEntries();
  }

  private void resetTo(long newBase, long newBaseTerm) {
    entries.clear();
    base = newBase;
    baseTerm = newBaseTerm;
    rewriteEntries();
  }

  private void rewriteEntries() {
    ByteBuffer content = EntriesFile.encode(base, baseTerm, entries, commit, cipher);
    writeOrStop(
        "rewrite the entries",
        () -> {
          files.keepPrevious(LogLoader.ENTRIES);
          files.replace(LogLoader.ENTRIES, content);
        });
  }

  private void writeMeta(LogMeta next) {
    writeOrStop("write term and vote", () -> files.replace(LogLoader.META, next.encode()));
    meta = next;
  }

  private interface Change {
    void run() throws IOException;
  }

  private void writeOrStop(String action, Change change) {
    if (closed || failure.isPresent()) {
      throw failure.orElseGet(() -> LogFailedException.closed(action));
    }
    try {
      change.run();
    } catch (IOException e) {
      failure = Optional.of(LogFailedException.fatal(action, e));
      throw failure.get();
    }
  }

  /** Whether the log has stopped only for lack of disk space, so that it can be reopened. */
  public boolean hasRunOutOfSpace() {
    return failure.map(LogFailedException::getCause).filter(FileWrites::lacksSpace).isPresent();
  }

  @Override
  public synchronized long currentTerm() {
    return meta.term();
  }

  @Override
  public synchronized long commitIndex() {
    return commit;
  }

  @Override
  public synchronized void commitIndex(long index) {
    if (index > lastAppended()) {
      throw new AssertionError("commit " + index + " in " + this);
    }
    if (index > commit) {
      commit = index;
      writeOrStop(
          "write the commit index",
          () -> files.overwriteUnsynced(LogLoader.COMMIT, LogLoader.encodeCommit(index)));
    }
  }

  @Override
  public synchronized long lastAppended() {
    return base + entries.size();
  }

  /** Appends the entries with one write and one fsync. */
  @Override
  public synchronized void append(long index, List<LogEntry> added) {
    if (index != lastAppended() + 1) {
      throw new AssertionError("append at " + index + " to " + this);
    }
    long term = termAt(lastAppended());
    for (LogEntry entry : added) {
      if (entry.term() < term) {
        throw new AssertionError("term " + entry.term() + " after " + term + " in " + this);
      }
      term = entry.term();
    }
    if (term > meta.term()) {
      vote(term, Optional.empty());
    }
    ByteBuffer records = EntriesFile.records(index, added, commit, cipher);
    writeOrStop("append", () -> files.append(LogLoader.ENTRIES, records));
    entries.addAll(added);
  }

  @Override
  public synchronized LogEntry entry(long index) {
    if (index <= base || index > lastAppended()) {
      throw new AssertionError("entry " + index + " of " + this);
    }
    return entries.get((int) (index - base - 1));
  }

  @Override
  public synchronized void truncateFrom(long index) {
    if (index > lastAppended()) {
      return;
    }
    if (index <= commit) {
      throw new AssertionError("cut at committed index " + index + " of " + this);
    }
    entries.subList((int) (index - base - 1), entries.size()).clear();
    rewriteEntries();
  }

  /** Later changes are refused; closing twice does nothing. */
  @Override
  public synchronized void close() throws IOException {
    if (!closed) {
      closed = true;
      files.close();
    }
  }

  @Override
  public synchronized String toString() {
    return "log[%d..%d, commit %d, term %d]".formatted(base, lastAppended(), commit, meta.term());
  }
}
