package dev.waggle.manager.adapter.rest;

import dev.waggle.manager.core.commands.volume.VolumeCommands;
import dev.waggle.manager.core.deciders.csi.VolumeTroubles;
import dev.waggle.manager.core.reading.lists.VolumeList;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.api.VolumeCreateRequest;
import dev.waggle.model.api.VolumeInspect;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.volume.Publication;
import dev.waggle.model.object.volume.VolumePublishStatus;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.volume.VolumeSpec;
import dev.waggle.protocol.Paths;
import jakarta.inject.Inject;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The cluster volumes. The gate serves them at {@code /volumes}, beside the host's own. */
@RestResource
@Path(Paths.VOLUMES)
public class VolumesResource {
  private static final String BY_NAME = "{name:.+}";
  private static final DateTimeFormatter GO_TIME =
      new DateTimeFormatterBuilder()
          .appendPattern("uuuu-MM-dd HH:mm:ss")
          .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
          .appendLiteral(" +0000 UTC")
          .toFormatter(Locale.ROOT)
          .withZone(ZoneOffset.UTC);
  private final Proposals proposals;

  /** Clients send the whole spec, of which only the availability counts. */
  public record VolumeUpdateRequest(VolumeSpec spec) {}

  @Inject
  public VolumesResource(Proposals proposals) {
    this.proposals = proposals;
  }

  @GET
  public List<VolumeInspect> list(@QueryParam("filters") @DefaultValue("") String filters) {
    ClusterState state = proposals.read();
    return VolumeList.of(state, FilterParameter.parse(filters)).stream()
        .map(volume -> toApi(state, volume))
        .toList();
  }

  @GET
  @Path(BY_NAME)
  public VolumeInspect inspect(@PathParam("name") String name) {
    return toApi(proposals.read(), name);
  }

  @POST
  public Response create(byte[] body) {
    VolumeId id =
        proposals.submit(
            VolumeCommands.create(RequestBody.decode(body, VolumeCreateRequest.class)));
    return Response.status(201).entity(toApi(proposals.stale(), id.value())).build();
  }

  @PUT
  @Path(BY_NAME)
  public Response update(
      @PathParam("name") String name,
      @QueryParam("version") @DefaultValue("") String version,
      byte[] body) {
    proposals.submit(
        VolumeCommands.update(
            name,
            VersionParameter.parse("swarm object", version),
            RequestBody.decode(body, VolumeUpdateRequest.class).spec().availability()));
    return Response.ok().build();
  }

  @DELETE
  @Path(BY_NAME)
  public Response remove(
      @PathParam("name") String name, @QueryParam("force") @DefaultValue("") String force) {
    proposals.submit(
        QueryFlag.lenient(force) ? VolumeCommands.forceRemove(name) : VolumeCommands.remove(name));
    return Response.noContent().build();
  }

  private static VolumeInspect toApi(ClusterState state, String reference) {
    return toApi(state, References.volume(state, reference).orThrow());
  }

  private static VolumeInspect toApi(ClusterState state, Volume volume) {
    Optional<Driver> driver = volume.bookkeeping().driver();
    List<VolumePublishStatus> statuses =
        volume.publications().stream().map(Publication::toStatus).toList();
    return new VolumeInspect(
        Optional.of(volume.withPublishStatus(Optional.of(statuses).filter(all -> !all.isEmpty()))),
        GO_TIME.format(volume.createdAt()),
        driver.flatMap(Driver::name).orElse(""),
        Optional.of(volume.bookkeeping().labels()).filter(all -> !all.isEmpty()),
        "",
        volume.name(),
        driver.flatMap(Driver::options).filter(all -> !all.isEmpty()),
        "global",
        VolumeTroubles.of(state, volume).map(VolumeInspect.VolumeStatus::new));
  }
}
