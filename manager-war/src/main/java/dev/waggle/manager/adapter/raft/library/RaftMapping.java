package dev.waggle.manager.adapter.raft.library;

import dev.waggle.manager.core.raft.LogEntry;
import dev.waggle.manager.core.raft.RaftMessage;
import dev.waggle.manager.core.raft.StoredSnapshot;
import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.EmptyMessage;
import org.jgroups.Message;
import org.jgroups.ObjectMessage;
import org.jgroups.protocols.raft.AppendEntriesRequest;
import org.jgroups.protocols.raft.AppendEntriesResponse;
import org.jgroups.protocols.raft.AppendResult;
import org.jgroups.protocols.raft.InstallSnapshotRequest;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.PersistentState;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.util.Bits;
import org.jgroups.util.ByteArrayDataInputStream;
import org.jgroups.util.ByteArrayDataOutputStream;
import org.jgroups.util.Streamable;
import org.jgroups.util.Util;

/**
 * Converts log entries and messages between jgroups-raft's types and Waggle's. Only Waggle's are
 * stored or sent, so that managers of earlier releases understand them.
 */
final class RaftMapping {
  /** A message as the library receives it. */
  record Incoming(Message message, RaftHeader header) {}

  private RaftMapping() {}

  static Incoming toLibrary(Address from, RaftMessage.Append append) {
    LogEntries entries = new LogEntries();
    append.entries().forEach(entry -> entries.add(toLibrary(entry)));
    return new Incoming(
        new ObjectMessage(null, entries).setSrc(from),
        new AppendEntriesRequest(
            from,
            append.term(),
            append.prevIndex(),
            append.prevTerm(),
            append.entries().getFirst().term(),
            append.commit()));
  }

  static Incoming toLibrary(Address from, RaftMessage.AppendAnswer answer) {
    AppendResult result =
        answer.accepted()
            ? new AppendResult(AppendResult.Result.OK, answer.index())
            : new AppendResult(AppendResult.Result.FAIL_CONFLICTING_PREV_TERM, answer.index() + 1);
    return new Incoming(
        new EmptyMessage().setSrc(from), new AppendEntriesResponse(answer.term(), result));
  }

  /** Translates a snapshot without its state, which {@link MachineBridge} holds. */
  static Incoming toLibrary(Address from, long term, StoredSnapshot snapshot) {
    PersistentState voters = new PersistentState();
    voters.setMembers(snapshot.voters());
    return new Incoming(
        new BytesMessage(null, bytes(voters)).setSrc(from),
        new InstallSnapshotRequest(term, from, snapshot.index(), snapshot.term()));
  }

  static org.jgroups.protocols.raft.LogEntry toLibrary(LogEntry entry) {
    return new org.jgroups.protocols.raft.LogEntry(entry.term(), entry.payload())
        .internal(entry.internal());
  }

  /** The library's headers have no getters, so their fields are read from their bytes. */
  static RaftMessage.Append fromLibrary(AppendEntriesRequest header, LogEntries entries) {
    try {
      DataInput in = new ByteArrayDataInputStream(bytes(header));
      long term = Bits.readLongCompressed(in);
      Util.readAddress(in); // the leader
      Bits.readLongCompressed(in); // the first entry's term
      long prevIndex = Bits.readLongCompressed(in);
      long prevTerm = Bits.readLongCompressed(in);
      long commit = Bits.readLongCompressed(in);
      return new RaftMessage.Append(term, prevIndex, prevTerm, fromLibrary(entries), commit, 0);
    } catch (IOException | ClassNotFoundException e) {
      throw new AssertionError("cannot read " + header, e);
    }
  }

  /**
   * @param round the read round of the append that is answered
   */
  static RaftMessage.AppendAnswer fromLibrary(AppendEntriesResponse header, long round) {
    try {
      DataInput in = new ByteArrayDataInputStream(bytes(header));
      long term = Bits.readLongCompressed(in);
      AppendResult result = Util.readStreamable(AppendResult::new, in);
      return new RaftMessage.AppendAnswer(term, result.success(), result.index(), round);
    } catch (IOException | ClassNotFoundException e) {
      throw new AssertionError("cannot read " + header, e);
    }
  }

  static List<LogEntry> fromLibrary(LogEntries entries) {
    List<LogEntry> ours = new ArrayList<>(entries.size());
    for (var entry : entries) {
      byte[] payload = payload(entry.command(), entry.offset(), entry.length());
      ours.add(new LogEntry(entry.term(), payload, entry.internal()));
    }
    return ours;
  }

  /** Returns the given range. A whole array is not copied, because payloads never change. */
  static byte[] payload(byte[] bytes, int offset, int length) {
    return length == bytes.length ? bytes : Arrays.copyOfRange(bytes, offset, offset + length);
  }

  private static byte[] bytes(Streamable value) {
    try {
      ByteArrayDataOutputStream out = new ByteArrayDataOutputStream(128);
      value.writeTo(out);
      return Arrays.copyOf(out.buffer(), out.position());
    } catch (IOException e) {
      throw new AssertionError("cannot write " + value + " to memory", e);
    }
  }
}
