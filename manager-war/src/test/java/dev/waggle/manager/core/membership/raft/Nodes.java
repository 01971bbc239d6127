package dev.waggle.manager.core.membership.raft;

import dev.waggle.manager.adapter.raft.library.GuardedRaft;
import dev.waggle.manager.adapter.raft.library.LibraryReplicator;

/**
 * Members as the product runs them, but without the library's thread: the test brings the events.
 */
public final class Nodes {
  private Nodes() {}

  /** Not started yet. */
  public static RaftNode of(Replica replica, Outbox outbox) {
    return new RaftNode(replica, new LibraryReplicator(new GuardedRaft(replica, outbox)), outbox);
  }
}
