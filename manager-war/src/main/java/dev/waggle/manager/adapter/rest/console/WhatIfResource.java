package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.RequestBody;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.reading.forecast.Forecaster;
import dev.waggle.manager.core.reading.forecast.Plan;
import dev.waggle.manager.core.reading.forecast.WhatIf;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;

/** Forecasts the effect of nodes failing or joining. */
@RestResource
@Path(Paths.WHAT_IF)
public class WhatIfResource {
  private final Forecaster forecaster;

  @Inject
  public WhatIfResource(Forecaster forecaster) {
    this.forecaster = forecaster;
  }

  @POST
  public Plan whatIf(byte[] body) {
    return forecaster.whatIf(RequestBody.decode(body, WhatIf.class));
  }
}
