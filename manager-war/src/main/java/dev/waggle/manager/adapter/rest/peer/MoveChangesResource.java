package dev.waggle.manager.adapter.rest.peer;

import dev.waggle.manager.adapter.rest.RequestBody;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.commands.data.move.MoveChange;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.core.Response;

/** The leader's route for the managers that move data. */
@RestResource
@Path(Paths.VOLUME_MOVE_CHANGES)
public class MoveChangesResource {
  private final Proposals proposals;

  @Inject
  public MoveChangesResource(Proposals proposals) {
    this.proposals = proposals;
  }

  @POST
  public Response change(byte[] body) {
    return Response.ok(RequestBody.decode(body, MoveChange.RequestBody.class).commit(proposals))
        .build();
  }
}
