package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.KeyScope;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.reading.console.ServiceReport;
import dev.waggle.manager.core.reading.console.ViewSource;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;

/** Explains why a service does not run as desired, and suggests remedies. */
@RestResource
@Path(Paths.EXPLAIN_SERVICE)
public class ServiceExplainResource {
  private final Proposals proposals;
  private final ViewSource views;

  @Inject
  public ServiceExplainResource(Proposals proposals, ViewSource views) {
    this.proposals = proposals;
    this.views = views;
  }

  @GET
  public ServiceReport explain(@PathParam("id") String id) {
    // After this read, this manager's state has every write that was acknowledged.
    ClusterState state = proposals.read();
    KeyScope scope = KeyScope.of(proposals);
    String service = scope.key().isEmpty() ? id : scope.service(state, id).key();
    return views.now().explain(service).withUsage(state, views.usage());
  }
}
