package dev.waggle.manager.adapter.raft.disk;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The header of an entry's record: CRC32C of all that follows in the head (4 bytes), format (1),
 * flags (1), index, term, write and commit index (8 each), length of the body (4), its CRC32C (4).
 * Its separate checksum identifies the lost entry if only the body is damaged.
 *
 * @param batchStart the index of the first entry that was written and fsynced together with this
 *     one
 * @param commit the commit index when it was written
 * @param length of the body, in bytes
 */
record RecordHead(
    int format,
    boolean internal,
    long index,
    long term,
    long batchStart,
    long commit,
    int length,
    int bodyCrc) {
  static final int SIZE = 46;
  private static final int BATCH_START_OFFSET = 22;

  /** Returns the size of header, body and end byte. */
  int sizeOfRecord() {
    return SIZE + length + 1;
  }

  static int checksum(byte[] bytes, int offset, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, offset, length);
    return (int) crc.getValue();
  }

  byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(SIZE);
    out.putInt(0).put((byte) format).put((byte) (internal ? 1 : 0));
    out.putLong(index)
        .putLong(term)
        .putLong(batchStart)
        .putLong(commit)
        .putInt(length)
        .putInt(bodyCrc);
    return out.putInt(0, checksum(out.array(), Integer.BYTES, SIZE - Integer.BYTES)).array();
  }

  /** The head at an offset of the file, or empty if there is none that is whole and intact. */
  static Optional<RecordHead> read(byte[] file, int offset) {
    if (offset + SIZE > file.length) {
      return Optional.empty();
    }
    ByteBuffer in = ByteBuffer.wrap(file, offset, SIZE);
    if (in.getInt() != checksum(file, offset + Integer.BYTES, SIZE - Integer.BYTES)) {
      return Optional.empty();
    }
    return Optional.of(
        new RecordHead(
            in.get(),
            in.get() != 0,
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getInt(),
            in.getInt()));
  }

  /** Whether any header after the offset belongs to a later write than this entry's. */
  static boolean hasLaterWrite(byte[] file, int offset, long index) {
    ByteBuffer in = ByteBuffer.wrap(file);
    for (int at = offset + 1; at + SIZE <= file.length; at++) {
      long batchStart = in.getLong(at + BATCH_START_OFFSET);
      if (batchStart > index && batchStart <= index + file.length && read(file, at).isPresent()) {
        return true;
      }
    }
    return false;
  }
}
