package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.rules.network.IngressExtensions;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.Impairment;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Requires the task's networks to work on the node. Otherwise the task would be unreachable. */
final class NetworkFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView view, Requirements requirements) {
    return requirements.overlays().isEmpty() || detail(view, requirements).isEmpty();
  }

  @Override
  public String name() {
    return "networks";
  }

  @Override
  public String detail(NodeView view, Requirements requirements) {
    return requirements.overlays().stream()
        .flatMap(overlay -> fault(view, overlay).stream())
        .collect(Collectors.joining(", "));
  }

  private static Optional<String> fault(NodeView view, Overlay overlay) {
    Node node = view.node();
    boolean isIngress = overlay.network().spec().isIngress();
    List<Overlay> all = isIngress ? view.allocations().ingressOverlays() : List.of(overlay);
    String subject = "network " + overlay.network().name();
    if (all.stream().map(Overlay::id).anyMatch(Impairment.of(node).broken()::contains)) {
      return Optional.of(subject + " does not work on this node, whose status says why");
    }
    return node.bookkeeping()
        .network()
        .filter(nodeNet -> isIngress && view.allocations().ingressShare(nodeNet).isEmpty())
        .map(_ -> subject + " has no address for this node: " + IngressExtensions.ADVICE);
  }

  @Override
  public Optional<String> hint(NodeView view, Requirements requirements) {
    return Optional.of(detail(view, requirements));
  }

  @Override
  public String explain(long nodes) {
    return PlacementFilter.plural(
        nodes, "network not available on 1 node", "network not available on %d nodes");
  }
}
