package dev.waggle.manager.core.deciders.schedule;

import java.util.Optional;

/** The task can have all its cluster volumes on the node. */
final class VolumesFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView view, Requirements requirements) {
    return requirements.clusterVolumes().isEmpty() || hint(view, requirements).isEmpty();
  }

  @Override
  public Optional<String> hint(NodeView view, Requirements requirements) {
    return view.volumes(requirements).obstacle();
  }

  @Override
  public String name() {
    return "volumes";
  }

  @Override
  public String detail(NodeView view, Requirements requirements) {
    return hint(view, requirements).orElse("");
  }

  @Override
  public String explain(long nodes) {
    return PlacementFilter.plural(
        nodes,
        "cannot fulfill requested CSI volume mounts on 1 node",
        "cannot fulfill requested CSI volume mounts on %d nodes");
  }
}
