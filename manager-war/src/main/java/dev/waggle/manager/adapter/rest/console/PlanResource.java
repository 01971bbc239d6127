package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.adapter.rest.write.Requests;
import dev.waggle.manager.core.membership.cluster.HostEngine;
import dev.waggle.manager.core.membership.cluster.ManagerView;
import dev.waggle.manager.core.reading.forecast.Forecaster;
import dev.waggle.manager.core.reading.forecast.Plan;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.SecurityContext;

/** A dry run of {@code apply}. */
@RestResource
@Path(Paths.PLAN)
public class PlanResource {
  private final Forecaster forecaster;
  private final ManagerView managers;
  private final HostEngine engine;

  @Inject
  public PlanResource(Forecaster forecaster, ManagerView managers, HostEngine engine) {
    this.forecaster = forecaster;
    this.managers = managers;
    this.engine = engine;
  }

  @POST
  public Plan plan(@Context SecurityContext caller, byte[] body) {
    return forecaster.plan(
        Requests.parse(
                body,
                managers::log,
                engine.secretDrivers()::require,
                caller.isUserInRole("administrator"))
            .command());
  }
}
