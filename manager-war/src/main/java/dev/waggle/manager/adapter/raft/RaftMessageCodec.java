package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.core.raft.LogEntry;
import dev.waggle.manager.core.raft.RaftMessage;
import dev.waggle.manager.core.raft.RaftMessage.Append;
import dev.waggle.manager.core.raft.RaftMessage.AppendAnswer;
import dev.waggle.manager.core.raft.RaftMessage.InstallSnapshot;
import dev.waggle.manager.core.raft.RaftMessage.LogEnd;
import dev.waggle.manager.core.raft.RaftMessage.Resigned;
import dev.waggle.manager.core.raft.RaftMessage.Unreached;
import dev.waggle.manager.core.raft.RaftMessage.VoteAnswer;
import dev.waggle.manager.core.raft.RaftMessage.VoteRequest;
import dev.waggle.manager.core.raft.StoredSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** {@link RaftMessage}s as bytes: kind (1 byte), term (8), then the fields in their order. */
public final class RaftMessageCodec {
  private static final int APPEND = 1;
  private static final int APPEND_ANSWER = 2;
  private static final int INSTALL_SNAPSHOT = 3;
  private static final int VOTE_REQUEST = 4;
  private static final int VOTE_ANSWER = 5;
  private static final int RESIGNED = 6;
  private static final int UNREACHED = 7;

  private RaftMessageCodec() {}

  public static byte[] encode(RaftMessage message) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      write(message, out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void write(RaftMessage message, DataOutputStream out) throws IOException {
    switch (message) {
      case Append m -> {
        head(out, APPEND, m.term());
        out.writeLong(m.prevIndex());
        out.writeLong(m.prevTerm());
        out.writeLong(m.commit());
        out.writeLong(m.round());
        out.writeInt(m.entries().size());
        for (LogEntry entry : m.entries()) {
          out.writeLong(entry.term());
          out.writeBoolean(entry.internal());
          out.writeInt(entry.length());
          out.write(entry.payload());
        }
      }
      case AppendAnswer m -> {
        head(out, APPEND_ANSWER, m.term());
        out.writeBoolean(m.accepted());
        out.writeLong(m.index());
        out.writeLong(m.round());
      }
      case InstallSnapshot m -> {
        head(out, INSTALL_SNAPSHOT, m.term());
        writeSnapshot(m.snapshot(), out);
      }
      case VoteRequest m -> {
        head(out, VOTE_REQUEST, m.term());
        out.writeLong(m.lastTerm());
        out.writeLong(m.lastIndex());
        out.writeBoolean(m.preVote());
      }
      case VoteAnswer m -> {
        head(out, VOTE_ANSWER, m.term());
        out.writeLong(m.roundTerm());
        out.writeBoolean(m.granted());
        out.writeBoolean(m.preVote());
        if (!m.lost().isEmpty() || m.end().isPresent()) {
          out.writeUTF(m.lost());
        }
        if (m.end().isPresent()) {
          out.writeLong(m.end().get().term());
          out.writeLong(m.end().get().index());
        }
      }
      case Unreached m -> {
        head(out, UNREACHED, m.term());
        out.writeUTF(m.voter());
      }
      case Resigned _ -> head(out, RESIGNED, message.term());
    }
  }

  private static void head(DataOutputStream out, int kind, long term) throws IOException {
    out.writeByte(kind);
    out.writeLong(term);
  }

  private static void writeSnapshot(StoredSnapshot s, DataOutputStream out) throws IOException {
    out.writeLong(s.index());
    out.writeLong(s.term());
    out.writeInt(s.voters().size());
    for (String voter : s.voters()) {
      out.writeUTF(voter);
    }
    byte[] state = s.state();
    out.writeInt(state.length);
    out.write(state);
  }

  /**
   * @throws IOException if the bytes are no message of this format
   */
  public static RaftMessage decode(byte[] bytes, int offset, int length) throws IOException {
    try (DataInputStream in =
        new DataInputStream(new ByteArrayInputStream(bytes, offset, length))) {
      int kind = in.readByte();
      long term = in.readLong();
      return switch (kind) {
        case APPEND -> readAppend(term, in);
        case APPEND_ANSWER ->
            new AppendAnswer(term, in.readBoolean(), in.readLong(), in.readLong());
        case INSTALL_SNAPSHOT -> new InstallSnapshot(term, readSnapshot(in));
        case VOTE_REQUEST -> new VoteRequest(term, in.readLong(), in.readLong(), in.readBoolean());
        case VOTE_ANSWER ->
            new VoteAnswer(
                term,
                in.readLong(),
                in.readBoolean(),
                in.readBoolean(),
                in.available() > 0 ? in.readUTF() : "",
                in.available() > 0
                    ? Optional.of(new LogEnd(in.readLong(), in.readLong()))
                    : Optional.empty());
        case RESIGNED -> new Resigned(term);
        case UNREACHED -> new Unreached(term, in.readUTF());
        default -> throw new IOException("unknown kind of message: " + kind);
      };
    } catch (IllegalArgumentException e) {
      throw new IOException(e);
    }
  }

  private static Append readAppend(long term, DataInputStream in) throws IOException {
    long prevIndex = in.readLong();
    long prevTerm = in.readLong();
    long commit = in.readLong();
    long round = in.readLong();
    List<LogEntry> entries = new ArrayList<>();
    for (int i = in.readInt(); i > 0; i--) {
      long entryTerm = in.readLong();
      boolean internal = in.readBoolean();
      entries.add(new LogEntry(entryTerm, readBytes(in), internal));
    }
    return new Append(term, prevIndex, prevTerm, entries, commit, round);
  }

  private static StoredSnapshot readSnapshot(DataInputStream in) throws IOException {
    long index = in.readLong();
    long term = in.readLong();
    List<String> voters = new ArrayList<>();
    for (int i = in.readInt(); i > 0; i--) {
      voters.add(in.readUTF());
    }
    return new StoredSnapshot(index, term, voters, readBytes(in));
  }

  private static byte[] readBytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > in.available()) {
      throw new IOException("length " + length + " of " + in.available());
    }
    return in.readNBytes(length);
  }
}
