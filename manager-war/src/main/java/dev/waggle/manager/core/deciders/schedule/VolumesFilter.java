package dev.waggle.manager.core.deciders.schedule;

import java.util.Optional;

/** The task can have all its cluster volumes on the node. */
final class VolumesFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView view, Demand demand) {
    return demand.clusterVolumes().isEmpty() || hint(view, demand).isEmpty();
  }

  @Override
  public Optional<String> hint(NodeView view, Demand demand) {
    return view.volumes(demand).obstacle();
  }

  @Override
  public String name() {
    return "volumes";
  }

  @Override
  public String detail(NodeView view, Demand demand) {
    return hint(view, demand).orElse("");
  }

  @Override
  public String explain(long nodes) {
    return PlacementFilter.plural(
        nodes,
        "cannot fulfill requested CSI volume mounts on 1 node",
        "cannot fulfill requested CSI volume mounts on %d nodes");
  }
}
