package dev.waggle.manager.adapter.rest.network;

import dev.waggle.manager.adapter.rest.ApiVersionFilter;
import dev.waggle.manager.adapter.rest.FilterParameter;
import dev.waggle.manager.adapter.rest.QueryFlag;
import dev.waggle.manager.adapter.rest.RequestBody;
import dev.waggle.manager.adapter.rest.RestResource;
import dev.waggle.manager.adapter.rest.warn.ObjectWarnings;
import dev.waggle.manager.core.commands.network.NetworkCommands;
import dev.waggle.manager.core.commands.network.NetworkUsers;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.SwarmMembership;
import dev.waggle.manager.core.reading.lists.NetworkList;
import dev.waggle.manager.core.reading.lists.PruneFilter;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.lookup.PredefinedNetworks;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.manager.core.state.lookup.StandaloneAttachments;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.network.NetworkSpec;
import jakarta.inject.Inject;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** {@code /networks} for swarm networks. The gate merges them with the host engine's. */
@RestResource
@Path("/networks")
public class NetworksResource {
  private final Proposals proposals;
  private final SwarmMembership membership;

  @Inject
  public NetworksResource(Proposals proposals, SwarmMembership membership) {
    this.proposals = proposals;
    this.membership = membership;
  }

  @GET
  public List<NetworkInspect> list(
      @Context HttpServletRequest request,
      @QueryParam("filters") @DefaultValue("") String filters) {
    return matching(proposals.read(), FilterParameter.parse(filters), ApiVersionFilter.of(request));
  }

  static List<NetworkInspect> matching(
      ClusterState state, Map<String, List<String>> filters, ApiVersion version) {
    List<NetworkInspect> all =
        state.networks().stream()
            .filter(network -> !PredefinedNetworks.isPredefined(network))
            .map(network -> NetworkTranslator.toApi(network, version))
            .toList();
    NetworkUsers users = new NetworkUsers(state);
    return NetworkList.of(
            all,
            filters,
            result ->
                state.networks().get(new NetworkId(result.id())).flatMap(users::whyInUse).isEmpty())
        .orThrow();
  }

  @GET
  @Path("{id}")
  public NetworkInspect inspect(
      @Context HttpServletRequest request,
      @PathParam("id") String id,
      @QueryParam("verbose") @DefaultValue("") String verbose) {
    boolean withServices = QueryFlag.strict("verbose", verbose);
    ClusterState state = proposals.read();
    Network network = References.network(state, id).orThrow();
    ApiVersion version = ApiVersionFilter.of(request);
    NetworkDetails details = new NetworkDetails(state, network.id());
    NetworkInspect result =
        details.addedTo(NetworkTranslator.toApi(network, version), withServices);
    return version.isBelow("1.52") ? result : details.withStatus(result);
  }

  @POST
  @Path("create")
  public Response create(byte[] body) {
    NetworkCreateRequest request = RequestBody.decode(body, NetworkCreateRequest.class);
    NetworkSpec spec = NetworkTranslator.spec(request);
    requireManager(membership.local());
    NetworkId id = proposals.submit(NetworkCommands.create(spec));
    String warning = String.join("; ", ObjectWarnings.network(request));
    return Response.status(201)
        .entity(new TreeMap<>(Map.of("Id", id.value(), "Warning", warning)))
        .build();
  }

  /** Docker refuses this request with other statuses than the rest of the swarm's API. */
  static void requireManager(LocalSwarm node) {
    if (node.state() == LocalSwarm.State.INACTIVE) {
      throw RejectedException.system(LocalSwarm.IN_NO_SWARM);
    }
    if (node.state() == LocalSwarm.State.ACTIVE && !node.controlAvailable()) {
      throw new RejectedException(
          new Rejection.ByEngine(
              Rejection.EngineKind.FORBIDDEN,
              "Cannot create a multi-host network from a worker node. Please create the network from a manager node."));
    }
  }

  @DELETE
  @Path("{id}")
  public Response remove(@PathParam("id") String id) {
    if (Ids.isWellFormed(id)) {
      awaitNoStandaloneContainers(proposals::stale, new NetworkId(id));
    }
    proposals.submit(NetworkCommands.remove(id));
    return Response.noContent().build();
  }

  /**
   * Waits up to 3 s. {@code docker compose down} removes a network right after its containers,
   * before their node has reported that they are gone.
   */
  static void awaitNoStandaloneContainers(Supplier<ClusterState> state, NetworkId network) {
    for (int polls = 0;
        polls < 60 && !StandaloneAttachments.on(state.get(), network).isEmpty();
        polls++) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    }
  }

  @POST
  @Path("prune")
  public Map<String, List<String>> prune(@QueryParam("filters") @DefaultValue("") String filters) {
    PruneFilter filter =
        PruneFilter.of(FilterParameter.parse(filters), OffsetDateTime.now(ZoneId.systemDefault()))
            .orThrow();
    return Map.of("NetworksDeleted", proposals.submit(NetworkCommands.prune(filter::prunes)));
  }
}
