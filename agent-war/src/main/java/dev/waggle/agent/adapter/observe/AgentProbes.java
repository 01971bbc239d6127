package dev.waggle.agent.adapter.observe;

import dev.waggle.node.AgentSocket.Condition;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/**
 * The agent's check in MicroProfile Health: up while the engine answers and the disk takes writes.
 * The node runs without this bean on a server whose {@code /health} belongs to other applications.
 */
@Readiness
@ApplicationScoped
public class AgentProbes implements HealthCheck {
  private final AgentCondition condition;

  /** For the CDI proxy only. */
  AgentProbes() {
    this(new AgentCondition());
  }

  @Inject
  AgentProbes(AgentCondition condition) {
    this.condition = condition;
  }

  @Override
  public HealthCheckResponse call() {
    Condition now = condition.current();
    HealthCheckResponseBuilder response =
        HealthCheckResponse.named("waggle-agent")
            .status(now.notReady().isEmpty())
            .withData("member", now.member())
            .withData("session", now.session())
            .withData("tasks", now.tasks());
    now.notReady().ifPresent(why -> response.withData("reason", why));
    return response.build();
  }
}
