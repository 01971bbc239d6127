package dev.waggle.manager.adapter.raft.disk;

import dev.waggle.manager.core.membership.raft.DamagedLogException;
import dev.waggle.manager.core.membership.raft.LogEntry;
import dev.waggle.manager.core.membership.raft.LostRecord;
import dev.waggle.manager.core.membership.raft.RaftLog;
import dev.waggle.manager.core.membership.raft.RaftRules;
import dev.waggle.manager.core.membership.raft.RaftStartException;
import dev.waggle.manager.core.membership.raft.StoredSnapshot;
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
 * record beyond the known commit index is damaged, which {@link #lost()} reports (R14).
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
  public synchronized Optional<LostRecord> lost() {
    return meta.lost();
  }

  @Override
  public synchronized void lossSettled() {
    if (meta.lost().isPresent()) {
      writeMeta(meta.withLost(Optional.empty()));
    }
  }

  @Override
  public synchronized void abandonLost(String why) {
    Optional<LostRecord> given = meta.lost();
    lossSettled();
    given.ifPresent(
        lost ->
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
  public void stage(StoredSnapshot own) {
    try {
      files.stage(LogLoader.SNAPSHOT, SnapshotFile.encode(own, cipher));
    } catch (IOException e) {
      throw LogFailedException.harmless("write a snapshot", e);
    }
  }

  @Override
  public synchronized void compact(StoredSnapshot own, long newBase) {
    if (own.index() > commit || newBase > own.index() || termAt(own.index()) != own.term()) {
      throw new AssertionError(own + " with base " + newBase + " in " + this);
    }
    attempt(
        "install the snapshot",
        () -> {
          files.keepPrevious(LogLoader.SNAPSHOT);
          files.adopt(LogLoader.SNAPSHOT);
        });
    snapshot = Optional.of(own);
    rebase(Math.max(base, newBase));
  }

  /** Writes the snapshot before the entries. After a crash, the next start finishes (R7). */
  @Override
  public synchronized void install(StoredSnapshot received) {
    if (received.index() <= commit) {
      throw new AssertionError(received + " into " + this);
    }
    attempt(
        "write the snapshot",
        () -> {
          files.keepPrevious(LogLoader.SNAPSHOT);
          files.replace(LogLoader.SNAPSHOT, SnapshotFile.encode(received, cipher));
        });
    snapshot = Optional.of(received);
    if (termAt(received.index()) == received.term()) {
      rebase(received.index());
    } else {
      beginAnew(received.index(), received.term());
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
    snapshot().ifPresent(held -> resealed(held, SnapshotFile.encode(held, next)));
    synchronized (this) {
      overwrite(LogLoader.ENTRIES, EntriesFile.encode(base, baseTerm, entries, commit, next));
    }
  }

  private synchronized void resealed(StoredSnapshot held, ByteBuffer content) {
    if (snapshot.equals(Optional.of(held))) {
      overwrite(LogLoader.SNAPSHOT, content);
    }
  }

  /** Replaces the file and its {@code .prev} copy. */
  private void overwrite(String name, ByteBuffer content) {
    String what = "write its " + name + " with a new key";
    attempt(
        what,
        () -> {
          try {
            files.replace(name, content);
          } catch (IOException e) {
            if (FileWrites.lacksSpace(e)) {
              throw LogFailedException.harmless(what, e);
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

  private void beginAnew(long newBase, long newBaseTerm) {
    entries.clear();
    base = newBase;
    baseTerm = newBaseTerm;
    rewriteEntries();
  }

  private void rewriteEntries() {
    ByteBuffer content = EntriesFile.encode(base, baseTerm, entries, commit, cipher);
    attempt(
        "rewrite the entries",
        () -> {
          files.keepPrevious(LogLoader.ENTRIES);
          files.replace(LogLoader.ENTRIES, content);
        });
  }

  private void writeMeta(LogMeta next) {
    attempt("write term and vote", () -> files.replace(LogLoader.META, next.encode()));
    meta = next;
  }

  private interface Change {
    void run() throws IOException;
  }

  private void attempt(String what, Change change) {
    if (closed || failure.isPresent()) {
      throw failure.orElseGet(() -> LogFailedException.closed(what));
    }
    try {
      change.run();
    } catch (IOException e) {
      failure = Optional.of(LogFailedException.stopping(what, e));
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
      attempt(
          "write the commit index",
          () -> files.overwriteUnsynced(LogLoader.COMMIT, LogLoader.commit(index)));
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
    attempt("append", () -> files.append(LogLoader.ENTRIES, records));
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
  public synchronized void cutFrom(long index) {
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
