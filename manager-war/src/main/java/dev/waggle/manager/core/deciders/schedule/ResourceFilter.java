package dev.waggle.manager.core.deciders.schedule;

/** The node has room for the task's reservations. Limits and actual load are ignored. */
final class ResourceFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView node, Demand demand) {
    return !demand.reserves() || node.free().has(demand.reservations());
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
  public String detail(NodeView node, Demand demand) {
    return node.free().shortage(demand.reservations());
  }

  @Override
  public String explain(long nodes) {
    return PlacementFilter.plural(
        nodes, "insufficient resources on 1 node", "insufficient resources on %d nodes");
  }
}
