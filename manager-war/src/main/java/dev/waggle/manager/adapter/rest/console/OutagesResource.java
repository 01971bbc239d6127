package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.QueryFlag;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.reading.forecast.Forecaster;
import dev.waggle.manager.core.reading.forecast.Outage;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;

/** Forecasts for each node what stops if it dies. */
@RestResource
@Path(Paths.OUTAGES)
public class OutagesResource {
  private final Forecaster forecaster;

  @Inject
  public OutagesResource(Forecaster forecaster) {
    this.forecaster = forecaster;
  }

  @GET
  public Outage.OfNodes outages(
      @QueryParam("node") @DefaultValue("") String node,
      @QueryParam("drained") @DefaultValue("") String drained) {
    return forecaster.outages(node, QueryFlag.lenient(drained));
  }
}
