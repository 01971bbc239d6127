package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.Overlay;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * None of the task's networks overlaps a subnet that the host uses. That means its engine's
 * networks or, in local mode, all of its routes.
 */
final class SubnetFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView view, Requirements requirements) {
    return requirements.overlays().isEmpty() || detail(view, requirements).isEmpty();
  }

  @Override
  public String name() {
    return "subnets";
  }

  @Override
  public String detail(NodeView view, Requirements requirements) {
    return requirements.overlays().stream()
        .filter(overlay -> view.reported().filter(host -> host.uses(overlay.subnet())).isPresent())
        .map(Overlay::overlapMessage)
        .collect(Collectors.joining(", "));
  }

  @Override
  public Optional<String> hint(NodeView view, Requirements requirements) {
    return Optional.of(detail(view, requirements));
  }

  @Override
  public String explain(long nodes) {
    return PlacementFilter.plural(nodes, "subnet in use on 1 node", "subnet in use on %d nodes");
  }
}
