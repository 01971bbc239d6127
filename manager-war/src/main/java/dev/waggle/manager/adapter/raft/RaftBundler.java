package dev.waggle.manager.adapter.raft;

import java.util.List;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.protocols.PerDestinationBundler;

/**
 * A sender for each member, so that a slow one does not hold up the others. The library starts one
 * for any message, also after it has ended that member's, or all of them: such a thread runs for
 * ever and keeps the whole manager in memory. And a sender that two threads start at once may wait
 * at a queue that nobody fills. Shared between threads; sending only queues.
 */
final class RaftBundler extends PerDestinationBundler {
  private boolean stopped;

  /** Appends, their answers and heartbeats need no sender of their own: each connection has one. */
  @Override
  public void send(Message message) throws Exception {
    if (!DirectDelivery.takes(message) || !((RaftTransport) transport).sendAtOnce(message)) {
      enqueue(message);
    }
  }

  private synchronized void enqueue(Message message) throws Exception {
    if (!stopped) {
      super.send(message);
    }
  }

  /**
   * All that are not in the view: a voter is talked to until it is back, with another address. Who
   * is still talked to gets a new sender.
   */
  @Override
  protected synchronized void removeLeftMembers(List<Address> left) {
    super.removeLeftMembers(dests.keySet().stream().filter(this::isOutOfView).toList());
  }

  private boolean isOutOfView(Address to) {
    return !to.equals(NULL) && !(to instanceof PhysicalAddress) && !members.contains(to);
  }

  /** For good: a channel is connected only once. */
  @Override
  public synchronized void stop() {
    stopped = true;
    super.stop();
  }
}
