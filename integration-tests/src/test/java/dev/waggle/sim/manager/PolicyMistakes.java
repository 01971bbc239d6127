package dev.waggle.sim.manager;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.service.PolicyState;
import dev.waggle.model.task.TaskState;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Simulation;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Injects the planted bugs about policies. Runs before the real deciders. */
record PolicyMistakes(Simulation world) implements Decider {
  @Override
  public void decide(Draft draft, DecisionContext context) {
    ClusterState state = draft.state();
    if (world.has(Bug.MOVE_STOPS_FIRST)) {
      state.tasks().stream()
          .filter(state::isMovingAway)
          .filter(old -> !NodeConditions.losesTasks(state, old.nodeId().orElseThrow()))
          .forEach(old -> draft.put(TaskTransitions.desired(old, TaskState.SHUTDOWN, context)));
    }
    if (world.has(Bug.DRAIN_WAITS_ANEW) && draft.isFullCheck()) {
      state
          .movingTasks()
          .forEach(next ->
              draft.put(
                  next.withBookkeeping(
                      next.bookkeeping().withCreatedAtMillis(context.clusterMillis()))));
    }
    if (world.has(Bug.HOLDS_FORGOTTEN)) {
      inNewTerm(draft, kept -> kept.withHold(Optional.empty()));
    }
    if (world.has(Bug.SCHEDULE_COUNTED_FROM_ELECTION)) {
      inNewTerm(
          draft,
          kept ->
              kept.withCron(
                  kept.cron()
                      .map(cron ->
                          cron.countedTo().isAfter(context.wallClock())
                              ? cron.withCountedTo(context.wallClock()).withNext(Optional.empty())
                              : cron)));
    }
    if (world.has(Bug.PINS_DROPPED_WHEN_DOWN)) {
      state.nodes().stream()
          .filter(node -> node.status().state() == NodeState.DOWN)
          .forEach(node -> draft.put(node.withSpec(node.spec().withLabels(Map.of()))));
    }
  }

  private static void inNewTerm(Draft draft, UnaryOperator<PolicyState> change) {
    if (draft.isFullCheck()) {
      draft
          .state()
          .servicesWithPolicies()
          .forEach(service -> draft.put(service.withPolicyState(change)));
    }
  }
}
