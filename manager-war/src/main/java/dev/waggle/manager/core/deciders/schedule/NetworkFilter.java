package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.deciders.network.IngressExtensions;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.Impairment;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Requires the task's networks to work on the node. Otherwise the task would be unreachable. */
final class NetworkFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView view, Demand demand) {
    return demand.overlays().isEmpty() || detail(view, demand).isEmpty();
  }

  @Override
  public String name() {
    return "networks";
  }

  @Override
  public String detail(NodeView view, Demand demand) {
    return demand.overlays().stream()
        .flatMap(overlay -> fault(view, overlay).stream())
        .collect(Collectors.joining(", "));
  }

  private static Optional<String> fault(NodeView view, Overlay overlay) {
    Node node = view.node();
    boolean isIngress = overlay.network().spec().isIngress();
    List<Overlay> all = isIngress ? view.holdings().ingressOverlays() : List.of(overlay);
    String subject = "network " + overlay.network().name();
    if (all.stream().map(Overlay::id).anyMatch(Impairment.of(node).broken()::contains)) {
      return Optional.of(subject + " does not work on this node, whose status says why");
    }
    if (!node.supports(Feature.NETWORK_POOLS) && !overlay.pools().isPlain()) {
      return Optional.of(subject + " has subnets that this node cannot serve: upgrade it");
    }
    if (all.size() > 1 && !node.supports(Feature.INGRESS_EXTENSIONS)) {
      return Optional.of(subject + " was enlarged, which this node cannot serve: upgrade it");
    }
    return node.bookkeeping()
        .network()
        .filter(nodeNet -> isIngress && view.holdings().ingressShare(nodeNet).isEmpty())
        .map(nodeNet -> subject + " has no address for this node: " + IngressExtensions.ADVICE);
  }

  @Override
  public Optional<String> hint(NodeView view, Demand demand) {
    return Optional.of(detail(view, demand));
  }

  @Override
  public String explain(long nodes) {
    return PlacementFilter.plural(
        nodes, "network not available on 1 node", "network not available on %d nodes");
  }
}
