package dev.waggle.manager.core.raft;

/** Receives the outcome of a request to {@link RaftNode}. Exactly one method is called, once. */
public interface Callback<T> {
  void done(T result);

  void failed(RuntimeException why);
}
