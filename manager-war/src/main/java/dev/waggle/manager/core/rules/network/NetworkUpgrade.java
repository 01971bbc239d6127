package dev.waggle.manager.core.rules.network;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Features;
import dev.waggle.manager.core.state.lookup.PredefinedNetworks;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.object.Cluster;
import java.util.function.Predicate;

/**
 * Enables {@link Feature#OVERLAY_NETWORKS} in a swarm whose stored state still has format 1, and
 * creates its ingress network. Afterwards a missing ingress means that a user has removed it.
 */
public final class NetworkUpgrade {
  private NetworkUpgrade() {}

  /**
   * Takes the next step, if one is due. The format is raised in a later round than the one that
   * creates the network, since a transaction may be split between the two.
   *
   * @param supportsNetworks whether a node is known to run a version with networks
   */
  public static void step(
      Draft draft, Predicate<NodeId> supportsNetworks, DecisionContext context) {
    ClusterState state = draft.state();
    if (Features.isEnabled(state, Feature.OVERLAY_NETWORKS)
        || state.nodes().stream()
            .anyMatch(node -> node.mayLead() && !supportsNetworks.test(node.id()))) {
      return;
    }
    if (state.allocations().ingress().isEmpty()) {
      draft.put(PredefinedNetworks.ingress(context));
    } else if (draft.base().allocations().ingress().isPresent()) {
      Cluster cluster = state.cluster().orElseThrow();
      draft.put(cluster.withBookkeeping(cluster.bookkeeping().withFormat(Features.BASE_FORMAT)));
      draft.requestFullCheck();
    }
  }
}
