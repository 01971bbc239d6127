package dev.waggle.manager.adapter.raft.disk;

import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.LogEntry;
import dev.waggle.manager.core.raft.LostRecord;
import dev.waggle.manager.core.raft.RaftRules;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The verified content of the entries file: a header with the log's base, then the records. For an
 * unreadable tail, it determines whether this member may have acknowledged it.
 *
 * @param format the file's format number
 * @param commit the highest commit index found in any file
 * @param broken whether unreadable data follows the last entry
 * @param lost the unreadable record if it was once complete (R14); empty for a torn write (R20)
 * @param zerosFrom the offset of the unreadable data, if that is all zeros
 */
record EntriesFile(
    int format,
    long base,
    long baseTerm,
    List<LogEntry> entries,
    long commit,
    boolean broken,
    Optional<LostRecord> lost,
    OptionalInt zerosFrom) {
  private static final String NAME = LogLoader.ENTRIES;
  private static final long MAGIC = 0x57414747_4c4f4731L; // WAGGLOG1

  /**
   * @param knownCommit the commit index according to the other files
   * @throws DamagedLogException if more than one record was lost, or a committed one
   */
  static EntriesFile read(byte[] file, LogCipher cipher, long knownCommit, RaftRules rules) {
    byte[] header = FileFrame.unwrap(NAME, MAGIC, file);
    int number = FileFrame.format(file);
    RecordFormat format = RecordFormat.of(number);
    long base = ByteBuffer.wrap(header).getLong();
    long baseTerm = ByteBuffer.wrap(header).getLong(Long.BYTES);
    List<LogEntry> entries = new ArrayList<>();
    long commit = knownCommit;
    int offset = FileFrame.size(header);
    boolean broken = false;
    Optional<LostRecord> lost = Optional.empty();
    while (offset < file.length && !broken) {
      long expected = base + entries.size() + 1;
      Optional<EntryRecord> record = format.read(file, offset);
      if (record.isEmpty()) {
        broken = true;
        lost = findLostRecord(file, offset, format, expected, commit, rules);
        continue;
      }
      RecordHead head = record.get().head();
      if (head.index() != expected) {
        throw FileFrame.damaged(NAME, "entry " + expected + " is missing");
      }
      entries.add(record.get().decrypt(cipher));
      commit = Math.max(commit, head.commit());
      offset += record.get().size();
    }
    OptionalInt zeros =
        broken && Zeros.isAllZeros(file, offset) ? OptionalInt.of(offset) : OptionalInt.empty();
    return new EntriesFile(number, base, baseTerm, entries, commit, broken, lost, zeros);
  }

  private static Optional<LostRecord> findLostRecord(
      byte[] file, int offset, RecordFormat format, long index, long commit, RaftRules rules) {
    if (format.hasLaterWrite(file, offset, index)) {
      throw FileFrame.damaged(NAME, "entry " + index + " is damaged, later ones are intact");
    }
    if (index <= commit) {
      throw FileFrame.damaged(NAME, "committed entry " + index + " is damaged");
    }
    if (rules.wasNeverComplete(format.isTorn(file, offset))) {
      return Optional.empty();
    }
    return Optional.of(
        format
            .soleLostRecord(file, offset, index)
            .orElseThrow(() ->
                FileFrame.damaged(NAME, "entry " + index + " and later entries may be damaged")));
  }

  static ByteBuffer encode(
      long base, long baseTerm, List<LogEntry> entries, long commit, LogCipher cipher) {
    byte[] header = ByteBuffer.allocate(2 * Long.BYTES).putLong(base).putLong(baseTerm).array();
    List<byte[]> parts = new ArrayList<>(entries.size() + 1);
    parts.add(FileFrame.wrap(MAGIC, header).array());
    for (LogEntry entry : entries) {
      long index = base + parts.size();
      // Each counts as its own write, because all are complete before the file is renamed.
      parts.add(EntryRecord.encode(index, entry, index, commit, cipher));
    }
    return joined(parts);
  }

  /** Encodes the records of one append. */
  static ByteBuffer records(long first, List<LogEntry> entries, long commit, LogCipher cipher) {
    List<byte[]> parts = new ArrayList<>(entries.size());
    for (LogEntry entry : entries) {
      parts.add(EntryRecord.encode(first + parts.size(), entry, first, commit, cipher));
    }
    return joined(parts);
  }

  private static ByteBuffer joined(List<byte[]> parts) {
    ByteBuffer out = ByteBuffer.allocate(parts.stream().mapToInt(p -> p.length).sum());
    parts.forEach(out::put);
    return out.flip();
  }

  long last() {
    return base + entries.size();
  }
}
