package dev.waggle.manager.core.deciders.schedule;

/** The node has room for the task's reservations. Limits and actual load are ignored. */
final class ResourceFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView node, Requirements requirements) {
    return !requirements.reserves() || node.free().has(requirements.reservations());
  }

  @Override
  public boolean dependsOnTasks() {
    return true;
  }

  @Override
  public String name() {
    return "resources";
  }

  @Override
  public String detail(NodeView node, Requirements requirements) {
    return node.free().shortage(requirements.reservations());
  }

  @Override
  public String explain(long nodes) {
    return PlacementFilter.plural(
        nodes, "insufficient resources on 1 node", "insufficient resources on %d nodes");
  }
}
