package dev.waggle.manager.core.membership.cluster;

import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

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
        : lastCopy(state, manager, log);
  }

  /** Counts only reachable holders, so that a lost manager can always be demoted. */
  private static Optional<Rejection> lastCopy(ClusterState state, Node manager, LogMembers log) {
    Predicate<Node> answers =
        node -> node.bookkeeping().raftId().filter(log::isReachable).isPresent();
    List<String> images =
        state.images().stream()
            .filter(image ->
                ImageCopies.holders(state, image).stream()
                    .filter(answers)
                    .toList()
                    .equals(List.of(manager)))
            .map(StoredImage::key)
            .toList();
    return images.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Rejection.failedPrecondition(
                "%s has the last reachable copy of %s: wait until \"waggle image ls\" shows another, or use \"waggle image rm\""
                    .formatted(manager.displayName(), Words.names(images))));
  }
}
