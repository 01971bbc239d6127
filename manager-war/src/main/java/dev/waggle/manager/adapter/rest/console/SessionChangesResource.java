package dev.waggle.manager.adapter.rest.console;

import dev.waggle.manager.adapter.rest.RequestBody;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.commands.session.SessionChange;
import dev.waggle.manager.core.commands.session.SessionCommands;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;

/** The leader's side of {@link SessionsResource}, which only managers call. */
@RestResource
@Path(Paths.CONSOLE_CHANGES)
public class SessionChangesResource {
  private final Proposals proposals;

  @Inject
  public SessionChangesResource(Proposals proposals) {
    this.proposals = proposals;
  }

  @POST
  public Response store(byte[] body) {
    SessionChange change = RequestBody.decode(body, SessionChange.RequestBody.class).change();
    proposals.submit(SessionCommands.of(change));
    proposals.read(); // tells the other managers of the commit now, not with the next heartbeat
    return Response.noContent().build();
  }
}
