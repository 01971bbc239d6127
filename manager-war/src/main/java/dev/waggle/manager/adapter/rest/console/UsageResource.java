package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.reading.console.ViewSource;
import dev.waggle.manager.core.reading.usage.UsageQuery;
import dev.waggle.manager.core.reading.usage.UsageView;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.usage.UsageAnswer;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;

/** Reports the CPU and memory usage of services, nodes and tasks. */
@RestResource
@Path(Paths.USAGE)
public class UsageResource {
  private final Proposals proposals;
  private final ViewSource views;

  @Inject
  public UsageResource(Proposals proposals, ViewSource views) {
    this.proposals = proposals;
    this.views = views;
  }

  @GET
  public UsageAnswer usage(@Context UriInfo uri) {
    UsageQuery query = UsageQuery.of(uri.getQueryParameters());
    return UsageView.of(proposals.read(), views.usage(), Instant.now(), query);
  }
}
