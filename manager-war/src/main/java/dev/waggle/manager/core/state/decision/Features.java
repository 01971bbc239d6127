package dev.waggle.manager.core.state.decision;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import java.util.List;
import java.util.Optional;

/**
 * Whether the swarm may store a {@link Feature}. The first write that needs it raises the state's
 * format, and only if every manager has reported a version that reads it. So a swarm that uses
 * nothing new stays open to older managers.
 */
public final class Features {
  /** A new swarm has this format. Versions that report no format read up to it. */
  public static final long BASE_FORMAT = Feature.OVERLAY_NETWORKS.format();

  private Features() {}

  public static long format(ClusterState state) {
    return state.cluster().map(cluster -> cluster.bookkeeping().format()).orElse(BASE_FORMAT);
  }

  /** Returns whether the state's format covers the feature. False if it has no format number. */
  public static boolean isEnabled(ClusterState state, Feature feature) {
    return feature.hasFormat() && format(state) >= feature.format();
  }

  /** Returns whether the feature is enabled, or all managers support enabling it. */
  public static boolean isAvailable(ClusterState state, Feature feature) {
    return refusal(state, feature).isEmpty();
  }

  /**
   * Enables the feature in this draft, or says why not. Call it right before the write that needs
   * it, and not in every round: the format never goes down.
   */
  public static Optional<Rejection> require(Draft draft, DecisionContext context, Feature feature) {
    Optional<Rejection> refusal = refusal(draft.state(), feature, context.leaderNode());
    if (refusal.isEmpty() && format(draft.state()) < feature.format()) {
      Cluster cluster = draft.state().cluster().orElseThrow();
      draft.put(cluster.withBookkeeping(cluster.bookkeeping().withFormat(feature.format())));
    }
    return refusal;
  }

  /** As {@link #require}, for a caller that can do without the feature. */
  public static boolean tryEnable(Draft draft, DecisionContext context, Feature feature) {
    return require(draft, context, feature).isEmpty();
  }

  /** Why the feature is not available; empty if it is. */
  public static Optional<Rejection> refusal(ClusterState state, Feature feature) {
    return refusal(state, feature, "");
  }

  /**
   * Why {@link #require} would refuse.
   *
   * @param self the local node, which is known to support the feature
   */
  public static Optional<Rejection> refusal(ClusterState state, Feature feature, String self) {
    if (isEnabled(state, feature)) {
      return Optional.empty();
    }
    List<Node> outdated =
        state.nodes().stream()
            .filter(node -> node.mayLead() && !node.supports(feature))
            .filter(node -> !node.id().value().equals(self))
            .toList();
    if (!outdated.isEmpty()) {
      return Optional.of(unsupportedBy(outdated, feature));
    }
    // The step from format 1 creates the ingress network, and must not be skipped.
    return feature.hasFormat() && (state.cluster().isEmpty() || format(state) < BASE_FORMAT)
        ? Optional.of(
            Rejection.failedPrecondition(
                feature.subject()
                    + " needs the swarm's upgrade to be complete: start all managers, and try again"))
        : Optional.empty();
  }

  /** The refusal that names the nodes whose version lacks the feature. */
  public static Rejection unsupportedBy(List<Node> outdated, Feature feature) {
    return Rejection.failedPrecondition(
        feature.subject()
            + " needs a version that supports it on every manager, and these nodes have"
            + " not reported such a version: "
            + NodeNames.of(outdated)
            + "; upgrade and start them, or demote them");
  }
}
