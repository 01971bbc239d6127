package dev.waggle.manager.adapter.rest.write;

import dev.waggle.manager.adapter.rest.QueryFlag;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.core.commands.data.reset.CopyCommands;
import dev.waggle.manager.core.commands.data.reset.DataReset;
import dev.waggle.manager.core.commands.data.reset.LostNodeReset;
import dev.waggle.manager.core.commands.data.reset.NodeRecovery;
import dev.waggle.manager.core.deciders.data.DataCleaner;
import dev.waggle.manager.core.deciders.data.NodeDisks;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.api.NodeReset;
import dev.waggle.model.api.Recovery;
import dev.waggle.model.api.VolumeRemoval;
import dev.waggle.model.api.VolumeReset;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.util.Optional;

/** Removes, resets, recovers and reuses the data on the nodes' own disks. A GET only plans. */
@RestResource
@Path(Paths.LOCAL_DATA)
public class LocalDataResource {
  private final Proposals proposals;
  private final CopyCommands copies;

  @Inject
  public LocalDataResource(Proposals proposals, NodeDisks disks, DataCleaner cleaner) {
    this.proposals = proposals;
    this.copies = new CopyCommands(proposals, disks, cleaner);
  }

  @GET
  @Path("removal")
  public VolumeRemoval planRemoval(
      @QueryParam("name") @DefaultValue("") String name,
      @QueryParam("node") @DefaultValue("") String node,
      @QueryParam("current") @DefaultValue("") String current) {
    return remove(name, node, current, true);
  }

  @POST
  @Path("removal")
  public VolumeRemoval remove(
      @QueryParam("name") @DefaultValue("") String name,
      @QueryParam("node") @DefaultValue("") String node,
      @QueryParam("current") @DefaultValue("") String current) {
    return remove(name, node, current, false);
  }

  private VolumeRemoval remove(String name, String node, String current, boolean planOnly) {
    return copies.remove(
        name,
        node.isEmpty() ? Optional.empty() : Optional.of(node),
        !QueryFlag.strictShort("current", current),
        planOnly);
  }

  @GET
  @Path("reset")
  public VolumeReset planReset(@QueryParam("name") @DefaultValue("") String name) {
    return DataReset.plan(proposals.read(), name);
  }

  @POST
  @Path("reset")
  public VolumeReset reset(
      @QueryParam("name") @DefaultValue("") String name,
      @QueryParam("node") @DefaultValue("") String node) {
    return proposals.submit(DataReset.command(name, node));
  }

  @GET
  @Path("node-reset")
  public NodeReset planNodeReset(@QueryParam("node") @DefaultValue("") String node) {
    return LostNodeReset.plan(proposals.read(), node);
  }

  @POST
  @Path("node-reset")
  public NodeReset resetNode(
      @QueryParam("node") @DefaultValue("") String node,
      @QueryParam("pins") @DefaultValue("") String pins) {
    return proposals.submit(LostNodeReset.command(node, pins));
  }

  @GET
  @Path("recovery")
  public Recovery recovery(@QueryParam("node") @DefaultValue("") String node) {
    return NodeRecovery.of(proposals.read(), node);
  }

  @POST
  @Path("recovery")
  public Response recover(byte[] body) {
    proposals.submit(NodeRecovery.command(Fields.strict(body, Recovery.Request.class)));
    return Response.noContent().build();
  }

  @POST
  @Path("reuse")
  public Response reuse(@QueryParam("name") @DefaultValue("") String name) {
    copies.reuse(name);
    return Response.noContent().build();
  }
}
