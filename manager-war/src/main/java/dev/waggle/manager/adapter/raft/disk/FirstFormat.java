package dev.waggle.manager.adapter.raft.disk;

import dev.waggle.manager.core.raft.LostRecord;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The layout of a log record in file format 1: CRC32C of all that follows (4 bytes), length of what
 * follows (4), format (1), flags (1), index, term, commit index (8 each), encrypted payload. It
 * does not show which records were written together, or what an unreadable record held.
 */
final class FirstFormat implements RecordFormat {
  static final int NUMBER = 1;
  private static final int HEADER = 8;
  private static final int PLAINTEXT_BYTES = 26;
  private static final int MIN_LENGTH = PLAINTEXT_BYTES + LogCipher.OVERHEAD;
  private static final int MAX_LENGTH = 4 << 20;

  @Override
  public Optional<EntryRecord> read(byte[] file, int at) {
    if (at + HEADER > file.length) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(file);
    int length = in.getInt(at + Integer.BYTES);
    if (length < MIN_LENGTH
        || length > MAX_LENGTH
        || length > file.length - at - HEADER
        || checksum(file, at, length) != in.getInt(at)) {
      return Optional.empty();
    }
    in.position(at + HEADER);
    int format = in.get();
    boolean internal = in.get() != 0;
    long index = in.getLong();
    RecordHead head =
        new RecordHead(format, internal, index, in.getLong(), index, in.getLong(), length, 0);
    int body = at + HEADER;
    return Optional.of(
        new EntryRecord(
            head,
            Arrays.copyOfRange(file, body, body + PLAINTEXT_BYTES),
            Arrays.copyOfRange(file, body + PLAINTEXT_BYTES, body + length),
            HEADER + length));
  }

  /** Computes a record's checksum as if its length field had this value. */
  private static int checksum(byte[] file, int at, int length) {
    byte[] checked = Arrays.copyOfRange(file, at + Integer.BYTES, at + HEADER + length);
    ByteBuffer.wrap(checked).putInt(0, length);
    return RecordHead.checksum(checked, 0, checked.length);
  }

  /** Any later intact record counts, because this format does not mark write boundaries. */
  @Override
  public boolean hasLaterWrite(byte[] file, int at, long index) {
    ByteBuffer in = ByteBuffer.wrap(file);
    for (int next = at + 1; next + HEADER + PLAINTEXT_BYTES <= file.length; next++) {
      long found = in.getLong(next + HEADER + 2);
      if (found >= index && found <= index + file.length && read(file, next).isPresent()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public boolean isTorn(byte[] file, int at) {
    int left = file.length - at - HEADER;
    if (left < MIN_LENGTH) {
      return true;
    }
    int length = ByteBuffer.wrap(file).getInt(at + Integer.BYTES);
    boolean plausible = length >= MIN_LENGTH && length <= MAX_LENGTH;
    int end = plausible && length <= left ? at + HEADER + length : file.length;
    boolean onlyLengthChanged = checksum(file, at, left) == ByteBuffer.wrap(file).getInt(at);
    return Zeros.hasRunIn(file, at, end, end) || (plausible && length > left && !onlyLengthChanged);
  }

  /** No intact record follows, so this is the only lost one. Its term is unknown. */
  @Override
  public Optional<LostRecord> soleLostRecord(byte[] file, int at, long index) {
    return Optional.of(LostRecordNames.atIndex(index));
  }
}
