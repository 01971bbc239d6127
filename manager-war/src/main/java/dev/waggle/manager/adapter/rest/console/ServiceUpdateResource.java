package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.adapter.rest.write.WaggleWrites;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.id.ServiceId;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.SecurityContext;

/** The service changes open to the operator role: replicas, image, restart and rollback. */
@RestResource
@Path(Paths.UPDATE_SERVICE)
public class ServiceUpdateResource {
  private final Proposals proposals;

  @Inject
  public ServiceUpdateResource(Proposals proposals) {
    this.proposals = proposals;
  }

  @POST
  public Updated update(@Context SecurityContext caller, @PathParam("id") String id, byte[] body) {
    ServiceId changed =
        proposals.submit(
            WaggleWrites.updateService(id, body, caller.isUserInRole("administrator")));
    return new Updated(proposals.stale().services().get(changed).map(one -> one.version().index()));
  }
}
