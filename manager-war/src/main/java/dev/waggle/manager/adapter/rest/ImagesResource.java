package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.commands.image.ImageChange;
import dev.waggle.manager.core.commands.image.ImageCommands;
import dev.waggle.manager.core.commands.stackkey.OwnImages;
import dev.waggle.manager.core.reading.lists.ImageList;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.image.ImageSummary;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.util.List;

/** The leader's routes for stored images. The gate itself adds them and serves their files. */
@RestResource
@Path(Paths.IMAGES)
public class ImagesResource {
  private final Proposals proposals;

  @Inject
  public ImagesResource(Proposals proposals) {
    this.proposals = proposals;
  }

  @GET
  public List<ImageSummary> list() {
    ClusterState state = proposals.read();
    return KeyScope.of(proposals)
        .stack()
        .map(stack -> ImageList.ofStack(state, stack, name -> OwnImages.has(state, stack, name)))
        .orElseGet(() -> ImageList.of(state));
  }

  @DELETE
  public Response remove(@QueryParam("name") @DefaultValue("") String name) {
    proposals.submit(ImageCommands.remove(name));
    return Response.noContent().build();
  }

  @POST
  @Path("changes")
  public Response change(byte[] body) {
    return Response.ok(
            RequestBody.decode(body, ImageChange.RequestBody.class).change().commit(proposals))
        .build();
  }
}
