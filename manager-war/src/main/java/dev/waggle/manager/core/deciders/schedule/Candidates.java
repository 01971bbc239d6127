package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.ServiceTasks;
import dev.waggle.model.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The nodes for tasks of one spec, with what the tasks of the service on them say for each. */
final class Candidates {
  private Candidates() {}

  /**
   * A candidate for each node.
   *
   * @param views in the order of the nodes' ids
   * @param memory of failures; what the state has of them is added to it
   */
  static List<Candidate> of(
      ClusterState state,
      Demand demand,
      Collection<NodeView> views,
      FailureMemory memory,
      long nowMillis) {
    ServiceTasks tasks = state.slotsOf(demand.service());
    memory.readOnce(state, demand.service(), nowMillis);
    Map<NodeId, Integer> failures = memory.of(demand, nowMillis);
    List<Candidate> candidates = new ArrayList<>(views.size());
    for (NodeView view : views) {
      NodeId node = view.node().id();
      candidates.add(
          new Candidate(
              view, candidates.size(), tasks.activeOn(node), failures.getOrDefault(node, 0)));
    }
    return candidates;
  }
}
