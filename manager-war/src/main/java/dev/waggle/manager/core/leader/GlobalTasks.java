package dev.waggle.manager.core.leader;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.constraint.Constraint;
import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import java.util.List;

/**
 * Counts the tasks of global services before they exist, as {@link ClusterState#desiredObjects}
 * counts replicas. Drained and Down nodes count, because their return cannot be refused.
 */
final class GlobalTasks {
  private GlobalTasks() {}

  /** Returns a cheap upper bound that ignores constraints. */
  static long upperBound(ClusterState state) {
    return state.globalWeights().stream().mapToLong(Long::longValue).sum() * state.nodes().size();
  }

  static long countAll(ClusterState state, List<Node> nodes) {
    return state.globalWeights().keys().mapToLong(id -> count(state, id, nodes)).sum();
  }

  /** Returns 0 if there is no such global service. */
  static long count(ClusterState state, ServiceId id, List<Node> nodes) {
    return state
        .globalWeights()
        .get(id)
        .map(weight -> weight * matchingNodes(state.services().get(id).orElseThrow(), nodes))
        .orElse(0L);
  }

  private static long matchingNodes(Service service, List<Node> nodes) {
    List<String> expressions =
        service.spec().taskTemplateOrEmpty().placementOrDefault().constraintsOrEmpty();
    List<Constraint> constraints = ConstraintParser.parseAll(expressions).orElse(List.of());
    return nodes.stream().filter(node -> ConstraintMatcher.matches(node, constraints)).count();
  }
}
