package dev.waggle.manager.core.membership.cluster;

import dev.waggle.model.id.NodeId;

/** The ids of Raft members: {@code <node id>.<n>}, never reused. */
public final class RaftIds {
  /** The number of the manager that makes a swarm. */
  public static final long FIRST = 1;

  private RaftIds() {}

  public static String of(NodeId node, long number) {
    return node.value() + "." + number;
  }

  static boolean isOf(String raftId, NodeId node) {
    return raftId.startsWith(node.value() + ".");
  }

  /** Returns the raft id of a swarm's first manager, which needs it before the log exists. */
  public static String ofFounder(NodeId node) {
    return of(node, FIRST);
  }
}
