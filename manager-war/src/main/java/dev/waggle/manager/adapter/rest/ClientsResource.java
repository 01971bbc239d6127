package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.membership.cluster.ClientCommands;
import dev.waggle.manager.core.membership.cluster.ClientIssuer;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.api.ClientGrant;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.api.ClientSummary;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;
import java.util.List;

/** Certificates for people and tools on other machines. */
@RestResource
@Path(Paths.CLIENTS)
public class ClientsResource {
  private final Proposals proposals;
  private final ClientIssuer clients;

  @Inject
  public ClientsResource(Proposals proposals, ClientIssuer clients) {
    this.proposals = proposals;
    this.clients = clients;
  }

  @GET
  public List<ClientSummary> list() {
    return clients.list(proposals);
  }

  @POST
  public ClientGrant add(byte[] body) {
    return clients.add(RequestBody.decode(body, ClientRequest.class), proposals);
  }

  @DELETE
  @Path("{name}")
  public Response revoke(@PathParam("name") String name) {
    proposals.submit(ClientCommands.revoke(name));
    proposals.read(); // tells the other managers of the commit now, not with the next heartbeat
    return Response.noContent().build();
  }
}
