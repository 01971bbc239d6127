package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.manager.adapter.rest.QueryFlag;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.object.Service;
import dev.waggle.node.WorkLimiter;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import java.time.Duration;

/** A service as a Compose file. It holds the environment, so the gate admits no viewer. */
@RestResource
@Path(Paths.COMPOSE_OF_SERVICE)
public class ServiceComposeResource {
  public record ComposeText(String yaml) {}

  private final Proposals proposals;

  /** Limits exports, because each one loads the generated Compose file again. */
  private final WorkLimiter loads = new WorkLimiter(1, 8, Duration.ofSeconds(30));

  @Inject
  public ServiceComposeResource(Proposals proposals) {
    this.proposals = proposals;
  }

  @GET
  public ComposeText compose(
      @PathParam("id") String id, @QueryParam("values") @DefaultValue("") String values) {
    ClusterState state = proposals.read();
    Service service = References.service(state, id).orThrow();
    return new ComposeText(
        loads.run(
            () -> StackFiles.export(state, service, QueryFlag.lenient(values)),
            StacksResource::busy));
  }
}
