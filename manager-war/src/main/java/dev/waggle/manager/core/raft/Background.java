package dev.waggle.manager.core.raft;

/** A second thread, for work that must not hold up the log. */
public interface Background {
  /** Runs {@code work} in the background, and afterwards {@code then} on the node's thread. */
  void run(Runnable work, Runnable then);
}
