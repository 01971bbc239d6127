package dev.waggle.manager.adapter.rest.openapi;

import static dev.waggle.manager.adapter.rest.openapi.Operation.JSON;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.BYTES;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.FLAG;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.NUMBER;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.OBJECT;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.TEXT;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.TEXTS;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.listOrNull;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.object;

import dev.waggle.model.api.VolumeCreateRequest;
import dev.waggle.model.api.VolumeInspect;
import dev.waggle.model.object.Cluster;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.Paths;
import java.util.Map;

/** The OpenAPI description of the Docker Engine operations that Waggle extends. */
final class HostOperations {
  private static final String BY_ID = "/containers/{id}";
  private static final String TAR = "application/x-tar";
  private static final String FILE = "A file or a directory in the container.";
  private static final String UPGRADED = "The connection is upgraded and carries input and output.";

  private HostOperations() {}

  static void addTo(OpenApi api) {
    system(api);
    events(api);
    storage(api);
    api.section(
        "Container",
        "A manager reaches a task's container on any node. That node's engine defines the bodies.");
    containers(api);
    files(api);
    terminals(api);
  }

  private static void system(OpenApi api) {
    api.section("System", "The node that receives the request.");
    api.get(
            "/_ping",
            "ping",
            "Checks that the node responds. The headers Api-Version and Swarm give its newest API version and its role.")
        .sends("text/plain", TEXT, "`OK`.");
    api.on("HEAD", "/_ping", "pingHead", "Sends the headers of a ping.").answersNothing(200);
    api.get("/version", "showVersion", "Shows the versions of Waggle, its API and the engine.")
        .answers(
            200,
            object(
                Map.of(
                    "Version",
                    TEXT,
                    "ApiVersion",
                    TEXT,
                    "MinAPIVersion",
                    TEXT,
                    "Os",
                    TEXT,
                    "Arch",
                    TEXT,
                    "Platform",
                    OBJECT,
                    "Components",
                    listOrNull(OBJECT))));
    Map<String, Object> swarm =
        Map.of(
            "NodeID",
            TEXT,
            "NodeAddr",
            TEXT,
            "LocalNodeState",
            TEXT,
            "ControlAvailable",
            FLAG,
            "Error",
            TEXT,
            "RemoteManagers",
            listOrNull(api.schema(ManagerAddress.class)),
            "Warnings",
            TEXTS,
            "Nodes",
            NUMBER,
            "Managers",
            NUMBER,
            "Cluster",
            api.schema(Cluster.class));
    api.get(
            "/info",
            "showInfo",
            "Shows system information and this node's swarm status. Swarm.Error says what is wrong and what to do.")
        .answers(
            200, object(Map.of("Swarm", object(swarm), "ServerVersion", TEXT, "Warnings", TEXTS)));
  }

  private static void events(OpenApi api) {
    Map<String, Object> actor = object(Map.of("ID", TEXT, "Attributes", OBJECT));
    api.get("/events", "followEvents", "Streams the swarm's events, merged with the engine's.")
        .text("since", "Start at this Unix timestamp.")
        .text("until", "Stop at this Unix timestamp.")
        .filters(
            "config, event, label, network, node, scope, secret, service, type, and the engine's")
        .sends(
            JSON,
            object(
                Map.of(
                    "Type",
                    TEXT,
                    "Action",
                    TEXT,
                    "Actor",
                    actor,
                    "scope",
                    TEXT,
                    "time",
                    NUMBER,
                    "timeNano",
                    NUMBER)),
            "One event per line. From API version 1.52 the type is application/jsonl; Accept can choose application/x-ndjson or application/json-seq.");
  }

  private static void storage(OpenApi api) {
    api.section(
        "Storage",
        "This host's volumes and disk usage. They behave as in the client's API version.");
    api.post(
            "/volumes/create",
            "createVolume",
            "Creates a volume on this host, or with a `ClusterVolumeSpec` in the swarm.")
        .takes(JSON, OBJECT)
        .answers(201, OBJECT);
    api.get(
            "/volumes",
            "listVolumes",
            "Lists this host's volumes, and on a manager the cluster volumes.")
        .filters("dangling, driver, label, name")
        .answers(200, OBJECT);
    oneVolume(api, "/volumes", "Volume", "volume");
    api.get(Paths.VOLUMES, "listClusterVolumes", "Lists only the cluster volumes.")
        .filters("dangling, driver, label, name")
        .lists(VolumeInspect.class);
    api.post(Paths.VOLUMES, "createClusterVolume", "Creates a cluster volume.")
        .takes(VolumeCreateRequest.class)
        .answers(201, OBJECT);
    oneVolume(api, Paths.VOLUMES, "ClusterVolume", "cluster volume");
    api.post(
            "/volumes/prune",
            "pruneVolumes",
            "Removes unused volumes. From API version 1.42, named volumes are kept unless the filter `all` is set.")
        .filters("all, label, label!")
        .answers(200, object(Map.of("VolumesDeleted", TEXTS, "SpaceReclaimed", NUMBER)));
    api.get("/system/df", "showDiskUsage", "Shows the engine's disk usage.")
        .text("type", "`container`, `image`, `volume` or `build-cache`; may be repeated.")
        .answers(200, OBJECT);
  }

  private static void containers(OpenApi api) {
    api.post(
            "/containers/create",
            "createContainer",
            "Creates a container on this host. It may use attachable overlay networks. If it mounts the engine's socket, it gets the node's API socket instead.")
        .text("name", "The container's name.")
        .takes(JSON, OBJECT)
        .answers(201, object(Map.of("Id", TEXT, "Warnings", TEXTS)));
    api.get(BY_ID + "/json", "inspectContainer", "Shows a container.")
        .flag("size", "Include the size of its files.")
        .answers(200, OBJECT);
    api.get(BY_ID + "/top", "listProcesses", "Lists a container's processes.")
        .text("ps_args", "Options for ps.")
        .answers(200, OBJECT);
    api.get(BY_ID + "/stats", "followUsage", "Streams a container's resource usage.")
        .flag("stream", "False for one sample only.")
        .flag("one-shot", "Do not wait for a second sample to compare with.")
        .sends(JSON, OBJECT, "One sample per line.");
    api.get(BY_ID + "/logs", "readContainerLogs", "Sends a container's logs.")
        .text("until", "Only lines until this Unix timestamp.")
        .sendsLogs();
    api.post(BY_ID + "/wait", "awaitContainer", "Waits for a container and returns its exit code.")
        .text("condition", "`not-running`, `next-exit` or `removed`.")
        .answers(200, object(Map.of("StatusCode", NUMBER)));
    api.post(BY_ID + "/kill", "signalContainer", "Sends a signal to a container.")
        .text("signal", "A name or a number; the default is SIGKILL.")
        .answersNothing(204);
  }

  private static void files(OpenApi api) {
    api.on(
            "HEAD",
            BY_ID + "/archive",
            "statFile",
            "Describes a file, in the header X-Docker-Container-Path-Stat.")
        .text("path", FILE)
        .answersNothing(200);
    api.get(BY_ID + "/archive", "copyOut", "Copies files out of a container.")
        .text("path", FILE)
        .sends(TAR, BYTES, "The files.");
    api.on("PUT", BY_ID + "/archive", "copyIn", "Copies files into a container.")
        .text("path", "The directory to unpack them in.")
        .flag("copyUIDGID", "Make the container's user their owner.")
        .flag("noOverwriteDirNonDir", "Never replace a directory by a file, or the reverse.")
        .takes(TAR, BYTES)
        .answersNothing(200);
  }

  private static void terminals(OpenApi api) {
    attachParams(api.post(BY_ID + "/attach", "attach", "Attaches to a container.")).sendsOutput();
    attachParams(api.get(BY_ID + "/attach/ws", "attachByWebSocket", "Attaches over a WebSocket."));
    resizeParams(api.post(BY_ID + "/resize", "resizeContainer", "Resizes a container's TTY."));
    api.post(BY_ID + "/exec", "prepareCommand", "Creates an exec instance in a container.")
        .takes(JSON, OBJECT)
        .answers(201, object(Map.of("Id", TEXT)));
    api.post("/exec/{exec}/start", "startCommand", "Starts an exec instance.")
        .takes(JSON, object(Map.of("Detach", FLAG, "Tty", FLAG)))
        .mayAnswer(101, UPGRADED)
        .sendsOutput();
    resizeParams(
        api.post("/exec/{exec}/resize", "resizeCommand", "Resizes an exec instance's TTY."));
    api.get(
            "/exec/{exec}/json",
            "inspectCommand",
            "Shows whether an exec instance is running, and its exit code.")
        .answers(200, OBJECT);
  }

  private static Operation attachParams(Operation operation) {
    return operation
        .flag("stream", "Stream new output.")
        .flag("logs", "Send earlier output.")
        .flag("stdin", "Standard input.")
        .flag("stdout", "Standard output.")
        .flag("stderr", "Standard error.")
        .text("detachKeys", "The key sequence that detaches.")
        .mayAnswer(101, UPGRADED);
  }

  private static void resizeParams(Operation operation) {
    operation.number("h", "Rows.").number("w", "Columns.").answersNothing(200);
  }

  private static void oneVolume(OpenApi api, String basePath, String id, String kind) {
    String path = basePath + "/{name}";
    api.get(path, "inspect" + id, "Shows a " + kind + ".").answers(VolumeInspect.class);
    api.on("PUT", path, "update" + id, "Sets a cluster volume's `Spec.Availability`.")
        .versioned()
        .takes(JSON, OBJECT)
        .answersNothing(200);
    api.on("DELETE", path, "remove" + id, "Removes a " + kind + " with its data.")
        .flag("force", "Only forgets a cluster volume, even one in use.")
        .answersNothing(204);
  }
}
