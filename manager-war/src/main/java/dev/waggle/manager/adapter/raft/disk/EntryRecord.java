package dev.waggle.manager.adapter.raft.disk;

import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.LogEntry;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;

/**
 * One entry in the file: a {@link RecordHead}, the encrypted payload, and a non-zero end byte.
 *
 * @param context authenticated with the payload, so that payloads cannot be swapped
 * @param size of the whole record, in bytes
 */
record EntryRecord(RecordHead head, byte[] context, byte[] sealed, int size) {
  /** The last byte of a record. A zero there means that the write was torn. */
  private static final byte END = (byte) 0xff;

  /**
   * @param batchStart the index of the first entry of the same write
   */
  static byte[] encode(long index, LogEntry entry, long batchStart, long commit, LogCipher cipher) {
    RecordHead draft =
        new RecordHead(
            FileFrame.FORMAT, entry.internal(), index, entry.term(), batchStart, commit, 0, 0);
    byte[] sealed = cipher.seal(entry.payload(), context(draft));
    RecordHead head =
        new RecordHead(
            draft.format(),
            draft.internal(),
            index,
            draft.term(),
            batchStart,
            commit,
            sealed.length,
            RecordHead.checksum(sealed, 0, sealed.length));
    return ByteBuffer.allocate(head.sizeOfRecord()).put(head.encode()).put(sealed).put(END).array();
  }

  private static byte[] context(RecordHead head) {
    return ByteBuffer.allocate(2 + 4 * Long.BYTES)
        .put((byte) head.format())
        .put((byte) (head.internal() ? 1 : 0))
        .putLong(head.index())
        .putLong(head.term())
        .putLong(head.batchStart())
        .putLong(head.commit())
        .array();
  }

  /** The record at an offset of the file, or empty if there is none that is whole and intact. */
  static Optional<EntryRecord> read(byte[] file, int offset) {
    int body = offset + RecordHead.SIZE;
    return RecordHead.read(file, offset)
        .filter(head -> head.sizeOfRecord() <= file.length - offset)
        .filter(head -> head.bodyCrc() == RecordHead.checksum(file, body, head.length()))
        .map(head ->
            new EntryRecord(
                head,
                context(head),
                Arrays.copyOfRange(file, body, body + head.length()),
                head.sizeOfRecord()));
  }

  LogEntry decrypt(LogCipher cipher) {
    FileFrame.requireKnown("entries", head.format());
    try {
      byte[] plain = cipher.open(sealed, context);
      return new LogEntry(head.term(), plain, head.internal());
    } catch (GeneralSecurityException e) {
      throw new DamagedLogException(
          ("entry %d of the Raft log is intact, but no key of this node decrypts it (%s): the"
                  + " log or raft.key belongs to another node")
              .formatted(head.index(), e.getMessage()),
          e);
    }
  }
}
