package dev.waggle.manager.core.membership.raft;

/** A second thread, for work that must not hold up the log. */
public interface Background {
  /** Runs the work there, and what follows it on the node's thread. */
  void run(Runnable work, Runnable then);
}
