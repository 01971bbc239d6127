package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.object.Node;
import java.util.List;
import java.util.Optional;

/** Decides whether a manager may be demoted. Refusals use Docker's messages. */
public final class DemotionRule {
  private static final Rejection LAST_MANAGER =
      Rejection.failedPrecondition("attempting to demote the last manager of the swarm");
  private static final Rejection LOSES_QUORUM =
      Rejection.failedPrecondition(
          "can't remove member from the raft: this would result in a loss of quorum");

  private DemotionRule() {}

  /**
   * Returns why the demotion is refused, if it is. Managers already being demoted count as gone, so
   * that concurrent demotions get the same answers as sequential ones.
   */
  public static Optional<Rejection> refusal(ClusterState state, Node manager, LogMembers log) {
    List<String> managerIds =
        state.nodes().stream().flatMap(node -> node.bookkeeping().raftId().stream()).toList();
    Optional<String> ownId = manager.bookkeeping().raftId();
    if (ownId.isEmpty()) {
      return Optional.empty();
    }
    if (managerIds.equals(List.of(ownId.get()))) {
      return Optional.of(LAST_MANAGER);
    }
    List<String> leaving =
        log.voters().stream()
            .filter(voter -> voter.equals(ownId.get()) || !managerIds.contains(voter))
            .toList();
    return log.isVoter(ownId.get()) && !log.hasQuorumWithout(leaving)
        ? Optional.of(LOSES_QUORUM)
        : Optional.empty();
  }
}
