package dev.waggle.manager.adapter.raft.defects;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jgroups.raft.StateMachine;

/** A state machine that lists the commands it has applied. */
final class ListMachine implements StateMachine {
  /** The one command that changes nothing. Its result is the list. */
  static final String READ = "?";

  final List<String> applied = new ArrayList<>();
  final Set<String> failsOn = new HashSet<>();
  final List<Thread> snapshotWriters = new ArrayList<>();

  @Override
  public byte[] apply(byte[] data, int offset, int length, boolean serializeResponse) {
    String command = new String(data, offset, length, UTF_8);
    if (failsOn.contains(command)) {
      throw new IllegalStateException("cannot apply " + command);
    }
    if (!command.equals(READ)) {
      applied.add(command);
    }
    return applied.toString().getBytes(UTF_8);
  }

  @Override
  public void writeContentTo(DataOutput out) throws IOException {
    snapshotWriters.add(Thread.currentThread());
    out.writeInt(applied.size());
    for (String command : applied) {
      out.writeUTF(command);
    }
  }

  @Override
  public void readContentFrom(DataInput in) throws IOException {
    applied.clear();
    for (int left = in.readInt(); left > 0; left--) {
      applied.add(in.readUTF());
    }
  }
}
