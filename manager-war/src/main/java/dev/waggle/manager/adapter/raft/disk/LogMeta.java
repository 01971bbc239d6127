package dev.waggle.manager.adapter.raft.disk;

import dev.waggle.manager.core.raft.LostRecord;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The term, the vote and any lost record, written together with one fsync (R5).
 *
 * @param term the current term; never goes down
 * @param vote the raft id voted for in this term
 * @param lost the record that this member held and cannot read any more (R14)
 */
record LogMeta(long term, Optional<String> vote, Optional<LostRecord> lost) {
  private static final long MAGIC = 0x57414747_4d455441L; // WAGGMETA
  static final LogMeta FRESH = new LogMeta(0, Optional.empty(), Optional.empty());

  LogMeta inTerm(long newTerm, Optional<String> newVote) {
    return new LogMeta(newTerm, newVote, lost);
  }

  LogMeta withLost(Optional<LostRecord> record) {
    return new LogMeta(term, vote, record);
  }

  ByteBuffer encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeLong(term);
      out.writeUTF(vote.orElse(""));
      out.writeLong(lost.map(LostRecord::index).orElse(0L));
      if (lost.isPresent()) {
        out.writeLong(lost.get().term());
        out.writeBoolean(lost.get().voters());
        out.writeUTF(lost.get().name());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return FileFrame.wrap(MAGIC, bytes.toByteArray());
  }

  static LogMeta decode(byte[] file) {
    byte[] body = FileFrame.unwrap("meta", MAGIC, file);
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(body))) {
      long term = in.readLong();
      String vote = in.readUTF();
      return new LogMeta(
          term,
          vote.isEmpty() ? Optional.empty() : Optional.of(vote),
          lost(in.readLong(), FileFrame.format(file), in));
    } catch (IOException _) {
      throw FileFrame.damaged("meta");
    }
  }

  private static Optional<LostRecord> lost(long index, int format, DataInputStream in)
      throws IOException {
    if (index == 0) {
      return Optional.empty();
    }
    return Optional.of(
        format == FirstFormat.NUMBER
            ? LostRecordNames.atIndex(index)
            : new LostRecord(index, in.readLong(), in.readBoolean(), in.readUTF()));
  }
}
