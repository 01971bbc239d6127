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
 * Waggle's elections in the place of the library's {@code ELECTION} (G3): brings views and votes to
 * the library's thread. In the library's own voting the view's coordinator collects votes for
 * others by its own, perhaps old, majority (R3, R4), on a thread that outlives the channel.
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

  /** The library would search the stack for its {@code RAFT}, which outlives stacks. */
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
    receiver.received(message, header);
  }

  @Override
  public synchronized BaseElection startVotingThread() {
    return this;
  }
}
