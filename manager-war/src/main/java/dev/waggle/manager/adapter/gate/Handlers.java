package dev.waggle.manager.adapter.gate;

import static dev.waggle.manager.adapter.gate.handler.HandlerTable.Row.engine;
import static dev.waggle.manager.adapter.gate.handler.HandlerTable.Row.swarm;

import dev.waggle.manager.adapter.gate.agents.AssignmentStreams;
import dev.waggle.manager.adapter.gate.agents.CallOffer;
import dev.waggle.manager.adapter.gate.agents.ContainerSearch;
import dev.waggle.manager.adapter.gate.agents.HeartbeatHandler;
import dev.waggle.manager.adapter.gate.agents.HeartbeatReceiver;
import dev.waggle.manager.adapter.gate.agents.HeartbeatStreams;
import dev.waggle.manager.adapter.gate.agents.LogRequest;
import dev.waggle.manager.adapter.gate.agents.MoveHandler;
import dev.waggle.manager.adapter.gate.agents.NodeCalls;
import dev.waggle.manager.adapter.gate.agents.OwnRun;
import dev.waggle.manager.adapter.gate.agents.SearchRequest;
import dev.waggle.manager.adapter.gate.engine.BuildPrune;
import dev.waggle.manager.adapter.gate.engine.ClusterVolumes;
import dev.waggle.manager.adapter.gate.engine.ContainerCreation;
import dev.waggle.manager.adapter.gate.engine.DiskUsage;
import dev.waggle.manager.adapter.gate.engine.ImagePlatforms;
import dev.waggle.manager.adapter.gate.engine.NewerField;
import dev.waggle.manager.adapter.gate.engine.NewerParameter;
import dev.waggle.manager.adapter.gate.engine.OlderNetworkCreation;
import dev.waggle.manager.adapter.gate.engine.StoredImageLookup;
import dev.waggle.manager.adapter.gate.engine.VolumePrune;
import dev.waggle.manager.adapter.gate.events.EventSources;
import dev.waggle.manager.adapter.gate.events.HistoryEvents;
import dev.waggle.manager.adapter.gate.events.MergedEvents;
import dev.waggle.manager.adapter.gate.events.ViewStreams;
import dev.waggle.manager.adapter.gate.handler.BlockingHandler;
import dev.waggle.manager.adapter.gate.handler.Handler;
import dev.waggle.manager.adapter.gate.handler.HandlerTable;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.gate.images.ImageHandlers;
import dev.waggle.manager.adapter.gate.network.BuildNetwork;
import dev.waggle.manager.adapter.gate.network.ContainerList;
import dev.waggle.manager.adapter.gate.network.ContainerRewriter;
import dev.waggle.manager.adapter.gate.network.ContainerStart;
import dev.waggle.manager.adapter.gate.network.KnownNetworks;
import dev.waggle.manager.adapter.gate.network.MissingNetwork;
import dev.waggle.manager.adapter.gate.network.NetworkConnect;
import dev.waggle.manager.adapter.gate.network.NetworkCreation;
import dev.waggle.manager.adapter.gate.network.NetworkDisconnect;
import dev.waggle.manager.adapter.gate.network.NetworkInspection;
import dev.waggle.manager.adapter.gate.network.NetworkListing;
import dev.waggle.manager.adapter.gate.network.NetworkPrune;
import dev.waggle.manager.adapter.gate.network.NetworkRemoval;
import dev.waggle.manager.adapter.gate.network.StandaloneContainers;
import dev.waggle.manager.adapter.gate.network.TaskFilter;
import dev.waggle.manager.adapter.gate.network.TopNetworks;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.node.SharedSocket;
import dev.waggle.protocol.Paths;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The table of all handlers, which do more with a request than forward it. They run after {@code
 * Routes} has authorized the request and assigned it to the engine or the swarm.
 */
final class Handlers {
  private static final String CREATE_CONTAINER = "POST /containers/create";
  private static final String CONNECT = "POST /networks/*/connect";
  private static final String MOUNTS = "HostConfig/Mounts/*/";
  private static final String SYSCTLS = "DriverOpts/com.docker.network.endpoint.sysctls";

  private Handlers() {}

  private static Handler blocking(BlockingHandler handler) {
    return handler;
  }

  /**
   * @param socket this node's socket for containers, once it is open
   */
  static HandlerTable of(
      EventSources events,
      ViewStreams views,
      HeartbeatReceiver heartbeats,
      AssignmentStreams assignments,
      GateLimits limits,
      NodeCalls calls,
      KnownNetworks networks,
      ImageHandlers images,
      MoveHandler moves,
      Supplier<Optional<SharedSocket>> socket) {
    Handler containerSearch = new ContainerSearch(calls, limits.headTimeout());
    BlockingHandler creation = new ContainerCreation(socket);
    return new HandlerTable(
        List.of(
            // First, so that no other handler sees what a stack's key may not ask for
            engine("* /containers/*", new OwnRun(calls::state)),
            // Agents
            swarm(
                "POST " + Paths.SESSION + "/*/" + Paths.HEARTBEAT,
                new HeartbeatHandler(heartbeats)),
            swarm(
                "GET " + Paths.SESSION + "/*/" + Paths.HEARTBEAT, new HeartbeatStreams(heartbeats)),
            swarm("GET " + Paths.SESSION + "/*/" + Paths.ASSIGNMENTS, assignments),
            swarm("GET " + Paths.CALL, new CallOffer(calls, heartbeats)),
            swarm("GET /services/*/logs", new LogRequest(calls)),
            swarm("GET /tasks/*/logs", new LogRequest(calls)),
            swarm("GET " + Paths.STACKS + "/*/logs", new SearchRequest(calls, true)),
            swarm("GET " + Paths.V1 + "/services/*/logs", new SearchRequest(calls, false)),
            swarm("GET " + Paths.VOLUME_MOVE, moves),
            swarm("POST " + Paths.VOLUME_MOVE, moves),

            // Stored images
            swarm("POST " + Paths.IMAGES, images::add),
            swarm("GET " + Paths.IMAGE_UPLOAD, images.uploads()),
            swarm("POST " + Paths.IMAGE_UPLOAD, images.uploads()),
            swarm("GET " + Paths.AGENT_IMAGES + "/*", images::read),
            swarm("HEAD " + Paths.AGENT_IMAGES + "/*", images::read),
            swarm("GET " + Paths.IMAGE_COPY, images::copyStatus),

            // Events
            swarm("GET /events", MergedEvents.handler(events, networks)),
            swarm("GET " + Paths.V1 + "/events", HistoryEvents.handler(events)),
            swarm("GET " + Paths.VIEW + "/*", views),

            // Host networks and swarm networks, presented as one set
            swarm("POST /services/create", new TopNetworks()),
            swarm("POST /services/*/update", new TopNetworks()),
            swarm("POST /services/*", new MissingNetwork()),
            engine("GET /networks", new NetworkListing()),
            engine("GET /networks/*", new NetworkInspection()),
            engine("DELETE /networks/*", new NetworkRemoval()),
            engine("POST /networks/create", new NetworkCreation()),
            engine("POST /networks/prune", blocking(NetworkPrune::handle)),
            engine("POST /networks/*/disconnect", new NetworkDisconnect()),
            engine("GET /containers/json", new ContainerList(networks)),

            // Host volumes and cluster volumes, presented as one set
            engine("GET /volumes", blocking(ClusterVolumes::list)),
            engine("GET /volumes/*", blocking(ClusterVolumes::inspect)),
            engine("POST /volumes/create", blocking(ClusterVolumes::create)),
            engine("PUT /volumes/*", blocking(ClusterVolumes::update)),
            engine("DELETE /volumes/*", blocking(ClusterVolumes::remove)),

            // Images that no registry has
            engine(
                "GET /distribution/" + StoredImageName.PREFIX + "*/json", new StoredImageLookup()),

            // Containers that are tasks
            engine("GET /containers/json", new TaskFilter()),

            // The swarm's names and ids of a container's networks
            engine("GET /containers/json", new ContainerRewriter(networks, socket, true)),
            engine("GET /containers/*/json", new ContainerRewriter(networks, socket, false)),
            engine("GET /system/df", new ContainerRewriter(networks, socket, true)),

            // Options that an older engine would ignore, and then do something else
            engine("POST /images/*/push", new NewerParameter("platform", "1.46")),
            engine("GET /images/*/history", new NewerParameter("platform", "1.48")),
            engine("GET /images/*/json", new NewerParameter("platform", "1.49")),
            engine("DELETE /images/*", new NewerParameter("platforms", "1.50")),
            engine("GET /images/get", new ImagePlatforms()),
            engine("GET /images/*/get", new ImagePlatforms()),
            engine("POST /images/load", new ImagePlatforms()),
            engine("POST /build/prune", new NewerParameter("max-used-space", "1.48")),
            engine("POST /build/prune", new NewerParameter("min-free-space", "1.48")),
            engine(
                CREATE_CONTAINER,
                new NewerField(MOUNTS + "BindOptions/ReadOnlyForceRecursive", "1.44")),
            engine(CREATE_CONTAINER, new NewerField(MOUNTS + "VolumeOptions/Subpath", "1.45")),
            engine(CREATE_CONTAINER, new NewerField(MOUNTS + "TmpfsOptions/Options", "1.46")),
            engine(
                CREATE_CONTAINER,
                new NewerField("NetworkingConfig/EndpointsConfig/*/" + SYSCTLS, "1.46")),
            engine(CREATE_CONTAINER, new NewerField("HostConfig/Umask", "1.56")),
            engine(CONNECT, new NewerField("EndpointConfig/" + SYSCTLS, "1.46")),

            // Standalone containers on the swarm's networks
            engine(CREATE_CONTAINER, new StandaloneContainers(creation)),
            engine(CONNECT, new NetworkConnect()),
            engine("POST /containers/*/start", new ContainerStart()),
            engine("POST /containers/*/restart", new ContainerStart()),
            engine("POST /build", new BuildNetwork()),

            // Builds, which must not fill the Raft log's disk
            engine("POST /build", images.builds()),
            engine("POST /grpc", images.builds()),

            // Translations for an engine of another version than the client's
            engine(CREATE_CONTAINER, creation),
            engine("POST /networks/create", new OlderNetworkCreation()),
            engine("POST /volumes/prune", blocking(VolumePrune::handle)),
            engine("POST /build/prune", new BuildPrune()),
            engine("GET /system/df", blocking(DiskUsage::handle)),

            // Containers of tasks on other nodes
            engine("* /containers/*", containerSearch),
            engine("* /exec/*", containerSearch)));
  }
}
