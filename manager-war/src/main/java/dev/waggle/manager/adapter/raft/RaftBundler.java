package dev.waggle.manager.adapter.raft;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jgroups.Address;
import org.jgroups.Message;
import org.jgroups.protocols.PerDestinationBundler;

/**
 * A sender for each member, so that a slow one does not hold up the others. The library starts one
 * for any message, also after it has ended that member's, or all of them. Such a thread would run
 * for ever and keep the whole manager in memory. Shared between threads; sending never waits.
 */
final class RaftBundler extends PerDestinationBundler {
  /** Read to start a sender, written to end some. */
  private final ReadWriteLock senders = new ReentrantReadWriteLock();

  private final Set<Address> former = new HashSet<>();
  private boolean stopped;

  /** Those that have a sender. */
  Set<Address> destinations() {
    return Set.copyOf(dests.keySet());
  }

  @Override
  public void send(Message message) throws Exception {
    senders.readLock().lock();
    try {
      if (!stopped) {
        super.send(message);
      }
    } finally {
      senders.readLock().unlock();
    }
  }

  /** Also those that left before: a voter is talked to until it is back, with another address. */
  @Override
  protected void removeLeftMembers(List<Address> left) {
    senders.writeLock().lock();
    try {
      former.removeIf(address -> !dests.containsKey(address) || members.contains(address));
      former.addAll(left);
      super.removeLeftMembers(List.copyOf(former));
    } finally {
      senders.writeLock().unlock();
    }
  }

  /** For good: a channel is connected only once. */
  @Override
  public void stop() {
    senders.writeLock().lock();
    try {
      stopped = true;
      super.stop();
    } finally {
      senders.writeLock().unlock();
    }
  }
}
