package dev.waggle.manager.core.membership.raft;

/** Learns how a request to {@link RaftNode} ended: one of the two is called, once. */
public interface Callback<T> {
  void done(T result);

  void failed(RuntimeException why);
}
