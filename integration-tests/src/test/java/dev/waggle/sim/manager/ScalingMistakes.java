package dev.waggle.sim.manager;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.sim.world.Bug;
import dev.waggle.sim.world.Simulation;
import java.time.temporal.ChronoUnit;

/** Injects the planted bugs about autoscaling. Runs after the real deciders. */
record ScalingMistakes(Simulation world) implements Decider {
  @Override
  public void decide(Draft draft, DecisionContext context) {
    for (Service service : draft.state().servicesWithPolicies()) {
      ServiceSpec spec = service.spec();
      ServiceSpec old = draft.base().services().get(service.id()).orElse(service).spec();
      if (world.has(Bug.SCALED_ONE_TOO_FAR) && spec.replicas() > old.replicas()) {
        draft.put(service.withSpec(spec.withReplicas(spec.replicas() + 1)));
      }
      if (world.has(Bug.DEPLOY_CHANGES_COUNT) && !spec.taskTemplate().equals(old.taskTemplate())) {
        draft.put(service.withSpec(spec.withReplicas(Math.max(spec.replicas(), 4))));
      }
      if (world.has(Bug.USAGE_LOGGED)) {
        draft.put(service.withUpdatedAt(context.wallClock().truncatedTo(ChronoUnit.MINUTES)));
      }
    }
  }
}
