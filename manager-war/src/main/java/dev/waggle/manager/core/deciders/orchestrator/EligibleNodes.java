package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.constraint.Constraint;
import dev.waggle.model.constraint.ConstraintMatcher;
import dev.waggle.model.constraint.ConstraintParser;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.RunOptions;
import dev.waggle.model.policy.Stopped;
import dev.waggle.model.spec.Availability;
import java.util.List;
import java.util.Optional;

/**
 * The nodes on which a global service should run, by constraints, run options and availability.
 * Resources are checked later by the scheduler, while the task is pending.
 */
final class EligibleNodes {
  private final ClusterState state;
  private final List<Constraint> constraints;
  private final Optional<RunOptions> runOptions;

  enum Eligibility {
    ELIGIBLE,
    /** The node is paused: it keeps its task, but gets no new one. */
    PAUSED,
    /** The node is paused and fails the constraints. Its task stays until the service changes. */
    PAUSED_INELIGIBLE,
    /** The node must have no task: it is drained, Down, or fails the constraints. */
    INELIGIBLE,
    REMOVED
  }

  private EligibleNodes(
      ClusterState state, List<Constraint> constraints, Optional<RunOptions> runOptions) {
    this.state = state;
    this.constraints = constraints;
    this.runOptions = runOptions;
  }

  static EligibleNodes of(ClusterState state, Service service) {
    Service effective = Stopped.is(service.spec()) ? service : TaskFactory.effective(service);
    List<String> expressions =
        effective.spec().taskTemplateOrEmpty().placementOrDefault().constraintsOrEmpty();
    return new EligibleNodes(
        state,
        ConstraintParser.parseAll(expressions).orElse(List.of()),
        effective.policies().run());
  }

  Eligibility at(NodeId id) {
    Optional<Node> node = state.nodes().get(id);
    if (node.isEmpty()) {
      return Eligibility.REMOVED;
    }
    if (NodeConditions.losesTasks(state, id)) {
      return Eligibility.INELIGIBLE;
    }
    boolean fits =
        ConstraintMatcher.matches(node.get(), constraints)
            && runOptions.map(options -> options.areAllowedBy(node.get().spec())).orElse(true);
    return node.get().spec().availabilityOrDefault() == Availability.PAUSE
        ? fits ? Eligibility.PAUSED : Eligibility.PAUSED_INELIGIBLE
        : fits ? Eligibility.ELIGIBLE : Eligibility.INELIGIBLE;
  }
}
