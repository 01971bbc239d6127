package dev.waggle.manager.core.raft;

/** Sends messages to members, in order per receiver. May lose them; never blocks for long. */
public interface Outbox {
  void send(String raftId, RaftMessage message);
}
