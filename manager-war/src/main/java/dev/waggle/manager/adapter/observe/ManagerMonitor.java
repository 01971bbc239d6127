package dev.waggle.manager.adapter.observe;

import dev.waggle.model.object.NodeState;
import dev.waggle.model.task.TaskState;
import java.util.EnumSet;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;

/**
 * The manager's part of {@code /health/ready} and {@code /metrics}. On a node that is no manager
 * the check is up and all gauges are 0. Shared by all threads.
 */
public final class ManagerMonitor implements HealthCheck {
  private final Supplier<ManagerCondition> condition;

  public ManagerMonitor(Supplier<ManagerCondition> condition) {
    this.condition = condition;
  }

  @Override
  public HealthCheckResponse call() {
    Optional<String> failure = condition.get().failure();
    HealthCheckResponseBuilder response =
        HealthCheckResponse.named("waggle-manager").status(failure.isEmpty());
    failure.ifPresent(why -> response.withData("reason", why));
    return response.build();
  }

  /** Registers gauges that count when they are read, so they cost nothing in between. */
  public void register(MetricRegistry metrics) {
    metrics.gauge("waggle_manager_leader", () -> condition.get().leads() ? 1 : 0);
    metrics.gauge("waggle_manager_term", () -> condition.get().term());
    for (NodeState state : NodeState.values()) {
      Tag tag = new Tag("state", state.apiName());
      metrics.gauge("waggle_nodes", () -> condition.get().nodes(state), tag);
    }
    for (TaskState state : EnumSet.complementOf(EnumSet.of(TaskState.REMOVE))) { // only desired
      Tag tag = new Tag("state", state.apiName());
      metrics.gauge("waggle_tasks", () -> condition.get().tasks(state), tag);
    }
  }
}
