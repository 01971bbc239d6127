package dev.waggle.manager.app;

import dev.waggle.manager.core.reading.monitor.Monitor;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;

/** The liveness check in MicroProfile Health. It is not deployed on a shared server. */
@Liveness
@Dependent
public class ManagerLiveness implements HealthCheck {
  private final Monitor monitor;

  @Inject
  ManagerLiveness(Monitor monitor) {
    this.monitor = monitor;
  }

  @Override
  public HealthCheckResponse call() {
    return ManagerProbes.response(monitor.live());
  }
}
