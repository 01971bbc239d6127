package dev.waggle.manager.core.raft;

import dev.waggle.manager.adapter.raft.library.GuardedRaft;
import dev.waggle.manager.adapter.raft.library.LibraryReplicator;

/** Creates real Raft nodes without the library's thread. The test delivers the events. */
public final class Nodes {
  private Nodes() {}

  /** Returns a node that is not yet started. */
  public static RaftNode of(Replica replica, Outbox outbox) {
    return new RaftNode(replica, new LibraryReplicator(new GuardedRaft(replica, outbox)), outbox);
  }
}
