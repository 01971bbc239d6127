package dev.waggle.manager.core.deciders.schedule;

/** The node has fewer active tasks of the service than the service allows on one node. */
final class MaxReplicasFilter implements PlacementFilter {
  @Override
  public boolean accepts(NodeView node, Requirements requirements) {
    long limit = requirements.placement().maxReplicasOrZero();
    return limit == 0 || node.activeTasksOf(requirements.service()) < limit;
  }

  @Override
  public boolean dependsOnTasks() {
    return true;
  }

  @Override
  public String name() {
    return "max replicas per node";
  }

  @Override
  public String detail(NodeView node, Requirements requirements) {
    return node.activeTasksOf(requirements.service())
        + " tasks of the service are on this node, the limit is "
        + requirements.placement().maxReplicasOrZero()
        + "";
  }

  /** Returns Docker's exact text, which has no count and this misspelling. */
  @Override
  public String explain(long nodes) {
    return "max replicas per node limit exceed";
  }
}
