package dev.waggle.manager.adapter.raft.disk;

import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.LostRecord;
import dev.waggle.manager.core.raft.RaftRules;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.manager.core.raft.StoredSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Reads and checks the files of a log: {@code meta}, {@code snapshot}, {@code entries}, {@code
 * commit}. It also drops a torn last write (R20), records a lost last record (R14), upgrades an
 * older format, and restarts the log after a snapshot whose installation a crash interrupted (R7).
 * The rule numbers refer to {@code docs/design/raft-rules.md}.
 */
final class LogLoader {
  static final String META = "meta";
  static final String ENTRIES = "entries";
  static final String SNAPSHOT = "snapshot";
  static final String COMMIT = "commit";

  private final LogFiles files;
  private final LogCipher cipher;
  private final boolean mayBeNew;
  private final RaftRules rules;

  private LogLoader(LogFiles files, LogCipher cipher, boolean mayBeNew, RaftRules rules) {
    this.files = files;
    this.cipher = cipher;
    this.mayBeNew = mayBeNew;
    this.rules = rules;
  }

  static LogContent load(LogFiles files, LogCipher cipher, boolean mayBeNew, RaftRules rules)
      throws IOException {
    return new LogLoader(files, cipher, mayBeNew, rules).load();
  }

  private LogContent load() throws IOException {
    // What a killed process wrote may be read here and not be on the disk yet (R20).
    files.force(ENTRIES, META, SNAPSHOT);
    Optional<byte[]> meta = files.read(META);
    Optional<byte[]> entries = files.read(ENTRIES);
    Optional<byte[]> snapshotFile = files.read(SNAPSHOT);
    if (entries.isEmpty()) {
      return createEmpty(meta, snapshotFile);
    }
    byte[] stored = meta.orElseThrow(() -> missing(META));
    Optional<StoredSnapshot> snapshot = snapshotFile.map(f -> SnapshotFile.decode(f, cipher));
    long commit = Math.max(readCommitFile(), snapshot.map(StoredSnapshot::index).orElse(0L));
    LogMeta decoded = LogMeta.decode(stored);
    EntriesFile file = EntriesFile.read(entries.get(), cipher, commit, rules);
    LogContent content = check(LogContent.of(decoded, snapshot, file), snapshot);
    if (!mayBeNew && content.last() == 0 && snapshot.isEmpty()) {
      throw FileFrame.damaged(ENTRIES, "it is empty, but this manager has already been a member");
    }
    boolean lossInFormat1 =
        decoded.lost().isPresent() && FileFrame.format(stored) == FirstFormat.NUMBER;
    LogContent repaired = repair(content, file, lossInFormat1);
    return lacksSnapshotEntry(repaired, snapshot)
        ? resetTo(repaired, snapshot.orElseThrow())
        : repaired;
  }

  /** Creates an empty log. A crash in here may leave an unused meta file, which is accepted. */
  private LogContent createEmpty(Optional<byte[]> meta, Optional<byte[]> snapshot)
      throws IOException {
    boolean pristine = meta.isEmpty() || LogMeta.decode(meta.get()).equals(LogMeta.FRESH);
    if (!mayBeNew || !pristine || snapshot.isPresent()) {
      throw missing(ENTRIES);
    }
    files.replace(META, LogMeta.FRESH.encode());
    files.overwriteUnsynced(COMMIT, encodeCommit(0));
    files.replace(ENTRIES, EntriesFile.encode(0, 0, List.of(), 0, cipher));
    return LogContent.EMPTY;
  }

  /** Repairs the files. Records a loss first, or this member could vote as if it had none. */
  private LogContent repair(LogContent content, EntriesFile file, boolean lossInFormat1)
      throws IOException {
    Optional<LostRecord> lost = findLostRecord(content.meta().lost(), file, lossInFormat1);
    LogMeta marked = content.meta().withLost(lost);
    if (lossInFormat1 || !marked.equals(content.meta())) {
      files.replace(META, marked.encode());
    }
    if (file.format() != FileFrame.FORMAT || (file.broken() && !resumesInZeros(file))) {
      files.keepPrevious(ENTRIES);
      files.replace(
          ENTRIES,
          EntriesFile.encode(
              content.base(), content.baseTerm(), content.entries(), content.commit(), cipher));
    }
    return content.with(marked);
  }

  /** Reuses trailing zeros: they may be the {@link DiskReserve}, on a disk too full to rewrite. */
  private boolean resumesInZeros(EntriesFile file) {
    return file.zerosFrom().isPresent() && files.resumeAt(ENTRIES, file.zerosFrom().getAsInt());
  }

  private Optional<LostRecord> findLostRecord(
      Optional<LostRecord> stored, EntriesFile file, boolean lossInFormat1) throws IOException {
    if (file.lost().isPresent()) {
      if (stored.filter(k -> k.index() > file.last() + 1).isPresent()) {
        throw FileFrame.damaged(ENTRIES, "entry " + (file.last() + 1) + " and the next are lost");
      }
      return stored.filter(k -> k.isSameAs(file.lost().get())).or(file::lost);
    }
    return lossInFormat1 && stored.filter(k -> wasNeverComplete(k, file)).isPresent()
        ? Optional.empty()
        : stored;
  }

  /** Whether a loss that format 1 recorded was only a torn write, as the .prev file shows. */
  private boolean wasNeverComplete(LostRecord marked, EntriesFile file) {
    if (marked.index() != file.last() + 1) {
      return false;
    }
    try {
      return file.broken()
          || files
              .read(ENTRIES + ".prev")
              .map(before -> EntriesFile.read(before, cipher, file.commit(), rules))
              .filter(b -> b.broken() && b.lost().isEmpty() && b.last() == file.last())
              .isPresent();
    } catch (IOException | RaftStartException _) {
      return false;
    }
  }

  private static LogContent check(LogContent log, Optional<StoredSnapshot> snapshot) {
    long snapshotIndex = snapshot.map(StoredSnapshot::index).orElse(0L);
    if (log.base() > snapshotIndex) {
      throw snapshot.isEmpty()
          ? missing(SNAPSHOT)
          : FileFrame.damaged(SNAPSHOT, "it is older than the first entry of the log");
    }
    if (log.last() < log.commit() && !lacksSnapshotEntry(log, snapshot)) {
      throw FileFrame.damaged(
          ENTRIES, "it ends at %d, before commit index %d".formatted(log.last(), log.commit()));
    }
    if (log.meta().term() < log.termAt(log.last())) {
      throw FileFrame.damaged(META, "its term is below that of the last entry");
    }
    return log;
  }

  private static boolean lacksSnapshotEntry(LogContent log, Optional<StoredSnapshot> snapshot) {
    return snapshot.filter(s -> log.termAt(s.index()) != s.term()).isPresent();
  }

  private LogContent resetTo(LogContent log, StoredSnapshot snapshot) throws IOException {
    if (log.commit() > snapshot.index()) {
      throw FileFrame.damaged(SNAPSHOT, "it contradicts committed entries");
    }
    files.keepPrevious(ENTRIES);
    files.replace(
        ENTRIES,
        EntriesFile.encode(snapshot.index(), snapshot.term(), List.of(), snapshot.index(), cipher));
    return new LogContent(
        log.meta(),
        Optional.of(snapshot),
        snapshot.index(),
        snapshot.term(),
        List.of(),
        snapshot.index());
  }

  /** Reads the commit file, which is only a lower bound. Returns 0 if it is unreadable. */
  private long readCommitFile() throws IOException {
    byte[] bytes = files.read(COMMIT).orElse(new byte[0]);
    if (bytes.length != 2 * Long.BYTES) {
      return 0;
    }
    long value = ByteBuffer.wrap(bytes).getLong();
    return ByteBuffer.wrap(bytes).getLong(Long.BYTES) == ~value ? value : 0;
  }

  static ByteBuffer encodeCommit(long index) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(~index).flip();
  }

  private static DamagedLogException missing(String name) {
    return FileFrame.damaged(name, "it is missing");
  }
}
