package dev.waggle.manager.core.deciders.schedule;

import java.util.List;
import java.util.Optional;

/** The placement filters in evaluation order. The first that refuses a node gives the reason. */
final class Pipeline {
  static final List<PlacementFilter> FILTERS =
      List.of(
          new ReadyFilter(),
          new ResourceFilter(),
          new PluginFilter(),
          new ConstraintFilter(),
          new PlatformFilter(),
          RunFilter.SUPPORTED,
          RunFilter.CONSENT,
          new StoredImageFilter(),
          new HostPortFilter(),
          new MaxReplicasFilter(),
          new VolumesFilter(),
          new SubnetFilter(),
          new TunnelFilter(),
          new NetworkFilter());

  private Pipeline() {}

  /** The filter that refuses the node, if one does. */
  static Optional<PlacementFilter> refusal(NodeView node, Requirements requirements) {
    for (PlacementFilter filter : FILTERS) {
      if (!filter.accepts(node, requirements)) {
        return Optional.of(filter);
      }
    }
    return Optional.empty();
  }
}
