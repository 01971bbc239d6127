package dev.waggle.manager.adapter.gate.upstream;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** This node's view of the current leader. Thread-safe; no call blocks. */
public interface LeaderView {

  /** The manager that leads, as far as this node knows; {@code addr} is its cluster port. */
  Optional<Leader> leader();

  boolean thisNodeLeads();

  /** Whether this node is a manager that takes part in Raft. */
  boolean isManager();

  /**
   * Whether this node is a manager that does not know the swarm's state yet: its Raft log is being
   * opened, or has not caught up with a leader since. False if it is locked or has failed. {@link
   * #changed} does not signal this value.
   */
  default boolean isStarting() {
    return false;
  }

  /** A stage that completes at the next change of any answer above, on any thread. */
  CompletionStage<Void> changed();

  record Leader(InetSocketAddress addr, String nodeId) {}
}
