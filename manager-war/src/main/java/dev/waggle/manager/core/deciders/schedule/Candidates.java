package dev.waggle.manager.core.deciders.schedule;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.ServiceTasks;
import dev.waggle.model.id.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Builds the {@link Candidate} nodes for the tasks of one spec. */
final class Candidates {
  private Candidates() {}

  /**
   * A candidate for each node.
   *
   * @param views in the order of the nodes' ids
   * @param affinities see {@link GroupQueue#affinities}
   * @param memory the recent failures; those stored in the state are added to it
   */
  static List<Candidate> of(
      ClusterState state,
      Requirements requirements,
      Collection<NodeView> views,
      Map<NodeId, Integer> affinities,
      FailureMemory memory,
      long nowMillis) {
    ServiceTasks tasks = state.slotsOf(requirements.service());
    memory.loadOnce(state, requirements.service(), nowMillis);
    Map<NodeId, Integer> failures = memory.of(requirements, nowMillis);
    Map<NodeId, Integer> outgoing = new ReplacedTasks(state, requirements.service()).outgoing();
    Set<NodeId> withoutImage =
        state
            .services()
            .get(requirements.service())
            .filter(service -> service.bookkeeping().specVersion() == requirements.specVersion())
            .map(service -> Scheduler.nodesWithoutImage(state, service))
            .orElse(Set.of());
    List<Candidate> candidates = new ArrayList<>(views.size());
    for (NodeView view : views) {
      NodeId node = view.node().id();
      candidates.add(
          new Candidate(
              view,
              candidates.size(),
              tasks.activeOn(node),
              outgoing.getOrDefault(node, 0),
              affinities.getOrDefault(node, 0),
              withoutImage.contains(node) ? Integer.MAX_VALUE : failures.getOrDefault(node, 0)));
    }
    return candidates;
  }
}
