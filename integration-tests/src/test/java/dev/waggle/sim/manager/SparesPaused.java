package dev.waggle.sim.manager;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.spec.Availability;

/** Takes back what a round did to global tasks of paused nodes: {@link Bug#PAUSE_KEEPS_CONSENT}. */
final class SparesPaused implements Decider {
  @Override
  public void decide(Draft draft, DecisionContext context) {
    draft.state().nodes().stream()
        .filter(node -> node.spec().availabilityOrDefault() == Availability.PAUSE)
        .flatMap(node -> draft.base().tasksOn(node.id()).stream())
        .filter(task -> task.slot() == 0 && DesiredState.isWanted(task))
        .filter(
            task -> draft.state().tasks().get(task.id()).filter(DesiredState::isWanted).isEmpty())
        .forEach(draft::put);
  }
}
