package dev.waggle.manager.app;

import dev.waggle.manager.core.reading.monitor.Monitor;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/**
 * The manager's check in MicroProfile Health. The node runs without this bean on a server whose
 * {@code /health} belongs to other applications.
 */
@Readiness
@Dependent
public class ManagerProbes implements HealthCheck {
  private final Monitor monitor;

  @Inject
  ManagerProbes(Monitor monitor) {
    this.monitor = monitor;
  }

  @Override
  public HealthCheckResponse call() {
    return response(monitor.manager());
  }

  static HealthCheckResponse response(Monitor.Check check) {
    HealthCheckResponseBuilder response =
        HealthCheckResponse.named(check.name()).status(check.failure().isEmpty());
    check.data().forEach((name, value) -> response.withData(name, value.toString()));
    check.failure().ifPresent(why -> response.withData("reason", why));
    return response.build();
  }
}
