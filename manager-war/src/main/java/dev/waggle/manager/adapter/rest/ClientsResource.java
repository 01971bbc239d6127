package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.adapter.rest.write.Fields;
import dev.waggle.manager.core.commands.stackkey.StackReach;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.membership.cluster.ClientCommands;
import dev.waggle.manager.core.membership.cluster.ClientIssuer;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.ClientGrant;
import dev.waggle.model.api.ClientRenewal;
import dev.waggle.model.api.ClientRequest;
import dev.waggle.model.api.ClientSummary;
import dev.waggle.model.api.KeyGrant;
import dev.waggle.model.api.KeyRequest;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Optional;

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
    return clients.add(RequestBody.decode(body, ClientRequest.class), Optional.empty(), proposals);
  }

  @POST
  @Path("key")
  public KeyGrant addKey(byte[] body) {
    KeyRequest request = Fields.strict(body, KeyRequest.class);
    Stack stack = Stack.named(proposals.read(), request.stack()).orThrow();
    if (stack.newest().isEmpty() || stack.services().isEmpty()) {
      throw new RejectedException(
          Rejection.badParameter(
              "stack %s has no revision: an administrator must deploy it once with \"waggle stack deploy\""
                  .formatted(stack.name())));
    }
    StackReach.requireNoRoot(stack);
    return new KeyGrant(
        clients.add(request.client(), Optional.of(stack.name()), proposals), StackReach.of(stack));
  }

  @POST
  @Path("{name}/renew")
  public ClientSummary renew(@PathParam("name") String name, byte[] body) {
    proposals.submit(
        ClientCommands.renew(name, Fields.strict(body, ClientRenewal.class).lifetime()));
    return list().stream()
        .filter(client -> client.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new RejectedException(Rejection.notFound("client", name)));
  }

  @DELETE
  @Path("{name}")
  public Response revoke(@PathParam("name") String name) {
    proposals.submit(ClientCommands.revoke(name));
    proposals.read(); // tells the other managers of the commit now, not with the next heartbeat
    return Response.noContent().build();
  }
}
