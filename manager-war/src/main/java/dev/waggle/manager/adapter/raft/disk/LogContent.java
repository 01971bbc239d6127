package dev.waggle.manager.adapter.raft.disk;

import dev.waggle.manager.core.raft.LogEntry;
import dev.waggle.manager.core.raft.StoredSnapshot;
import java.util.List;
import java.util.Optional;

/** The verified content of a log's files. */
record LogContent(
    LogMeta meta,
    Optional<StoredSnapshot> snapshot,
    long base,
    long baseTerm,
    List<LogEntry> entries,
    long commit) {

  static final LogContent EMPTY =
      new LogContent(LogMeta.FRESH, Optional.empty(), 0, 0, List.of(), 0);

  static LogContent of(LogMeta meta, Optional<StoredSnapshot> snapshot, EntriesFile file) {
    return new LogContent(
        meta, snapshot, file.base(), file.baseTerm(), file.entries(), file.commit());
  }

  LogContent with(LogMeta other) {
    return new LogContent(other, snapshot, base, baseTerm, entries, commit);
  }

  long last() {
    return base + entries.size();
  }

  /** The term at an index, -1 where it is not known. */
  long termAt(long index) {
    if (index == base) {
      return baseTerm;
    }
    return index < base || index > last() ? -1 : entries.get((int) (index - base - 1)).term();
  }
}
