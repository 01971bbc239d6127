package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.spec.Role;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The leader's next step to make the Raft voters match the managers in the state.
 *
 * <p>The state is the intent: a node with a raft id should be a voter, and a demotion or removal
 * deletes that id in one entry. A new leader finds the rest of the work in the same state, so no
 * step is lost or done out of order:
 *
 * <pre>
 * wanted   observed  raft id
 * worker   worker    -        a worker
 * manager  worker    -        to be promoted when it is ready       ({@link Promotion})
 * manager  manager   id       a manager; it asks to become a voter itself
 * worker   manager   -        demoted: its voter is evicted, then it is observed as a worker
 * manager  manager   -        the same, if its membership is pending: it was promoted meanwhile
 * manager  manager   -        else a manager of an earlier epoch: demote or remove it
 * </pre>
 */
public sealed interface RoleStep {
  /** Removes a voter whose raft id no node in the state has. */
  record Evict(String raftId) implements RoleStep {}

  /** Transfers leadership, because the leader itself must be removed from the voters. */
  record HandOver() implements RoleStep {}

  /** Makes a node a worker, now that it no longer votes. */
  record Demoted(NodeId node) implements RoleStep {}

  /**
   * Returns the next step; empty if there is none, or if it would cost the quorum.
   *
   * @param self the leader's own raft id
   */
  static Optional<RoleStep> next(ClusterState state, LogMembers log, String self) {
    if (state.cluster().isEmpty()) {
      return Optional.empty(); // the founder votes before its node is written
    }
    List<String> unclaimed = unclaimed(state, log);
    return demoted(state, log)
        .or(() -> eviction(unclaimed, log, self))
        .or(() -> handOver(unclaimed, log, self));
  }

  /** Returns the voters whose raft ids belong to no node in the state. */
  static List<String> unclaimed(ClusterState state, LogMembers log) {
    Set<String> claimedIds =
        state.nodes().stream()
            .flatMap(node -> node.bookkeeping().raftId().stream())
            .collect(Collectors.toSet());
    return log.voters().stream().filter(id -> !claimedIds.contains(id)).toList();
  }

  private static Optional<RoleStep> demoted(ClusterState state, LogMembers log) {
    return state.nodes().stream()
        .filter(RoleStep::isBeingDemoted)
        .filter(node -> log.voters().stream().noneMatch(voter -> RaftIds.isOf(voter, node.id())))
        .<RoleStep>map(node -> new Demoted(node.id()))
        .findFirst();
  }

  /** Whether a demotion has deleted the node's raft id, but its observed role is still manager. */
  public static boolean isBeingDemoted(Node node) {
    boolean isPromotedAgain = node.bookkeeping().membership().equals(Node.Bookkeeping.PENDING);
    return node.role() == Role.MANAGER
        && (node.spec().wantedRole() == Role.WORKER || isPromotedAgain)
        && node.bookkeeping().raftId().isEmpty();
  }

  /** Evicts unreachable voters first, since that cannot cost the quorum. */
  private static Optional<RoleStep> eviction(List<String> unclaimed, LogMembers log, String self) {
    return unclaimed.stream()
        .filter(voter -> !voter.equals(self))
        .sorted(Comparator.comparing(log::isReachable))
        .filter(voter -> log.hasQuorumWithout(List.of(voter)))
        .<RoleStep>map(Evict::new)
        .findFirst();
  }

  private static Optional<RoleStep> handOver(List<String> unclaimed, LogMembers log, String self) {
    return unclaimed.equals(List.of(self)) && log.hasQuorumWithout(unclaimed)
        ? Optional.of(new HandOver())
        : Optional.empty();
  }
}
