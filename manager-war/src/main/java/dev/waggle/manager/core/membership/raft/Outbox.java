package dev.waggle.manager.core.membership.raft;

/** Takes messages to other members, in order per receiver; may lose, never blocks for long. */
public interface Outbox {
  void send(String raftId, RaftMessage message);
}
