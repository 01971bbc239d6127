package dev.waggle.manager.adapter.raft;

import java.util.List;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.protocols.PerDestinationBundler;

/**
 * Sends with one thread per member, so that a slow one does not delay the others. Fixes two bugs:
 * the superclass starts a sender even for a removed member or after a stop, which leaks the thread
 * and the whole manager. And a sender that two threads start at once may wait on the wrong queue.
 * Thread-safe; sending only queues.
 */
final class RaftBundler extends PerDestinationBundler {
  private boolean stopped;

  /** Appends, their answers and heartbeats skip the sender: the connection has its own queue. */
  @Override
  public void send(Message message) throws Exception {
    if (!DirectDelivery.appliesTo(message) || !((RaftTransport) transport).trySendDirect(message)) {
      enqueue(message);
    }
  }

  private synchronized void enqueue(Message message) throws Exception {
    if (!stopped) {
      super.send(message);
    }
  }

  /**
   * Stops the senders of all addresses outside the view. An absent voter keeps getting messages
   * until it returns with a new address. A sender that is still needed is recreated.
   */
  @Override
  protected synchronized void removeLeftMembers(List<Address> left) {
    super.removeLeftMembers(dests.keySet().stream().filter(this::isOutOfView).toList());
  }

  private boolean isOutOfView(Address to) {
    return !to.equals(NULL) && !(to instanceof PhysicalAddress) && !members.contains(to);
  }

  /** Stops permanently, because a channel is connected only once. */
  @Override
  public synchronized void stop() {
    stopped = true;
    super.stop();
  }
}
