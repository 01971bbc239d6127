package dev.waggle.manager.adapter.raft;

import dev.waggle.manager.adapter.raft.library.RunningRaft;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.raft.RaftHeader;
import org.jgroups.protocols.raft.election.BaseElection;

/**
 * Replaces jgroups-raft's {@code ELECTION} (G3 in {@code docs/design/raft-rules.md}), and only
 * passes views and votes to the Raft thread. In the library's election, the view's coordinator
 * counts votes against its own, possibly stale, majority (R3, R4), on a thread that outlives the
 * channel.
 */
public final class ElectionProtocol extends BaseElection {
  private static final short ID = 1520;

  static {
    RaftMessageHeader.register();
    ClassConfigurator.addProtocol(ID, ElectionProtocol.class);
  }

  private final RaftProtocol receiver;

  ElectionProtocol(RunningRaft running, RaftProtocol receiver) {
    this.raft = running;
    this.receiver = receiver;
  }

  /** Does nothing. The library would search the stack for {@code RAFT}, which is not in it. */
  @Override
  public void init() {}

  void send(Address to, long term, byte[] body) {
    down_prot.down(
        new BytesMessage(to, body)
            .putHeader(id, new RaftMessageHeader(term))
            .setFlag(Message.Flag.OOB, Message.Flag.NO_RELIABILITY));
  }

  @Override
  protected void handleView(View next) {
    view = next;
    receiver.handleView(next);
  }

  @Override
  protected void handleMessage(Message message, RaftHeader header) {
    receiver.onMessage(message, header);
  }

  @Override
  public synchronized BaseElection startVotingThread() {
    return this;
  }
}
