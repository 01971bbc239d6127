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

import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.model.object.Cluster;
import java.util.Map;

/** The engine's operations to which Waggle adds something. */
final class HostOperations {
  private static final String ONE = "/containers/{id}";
  private static final String TAR = "application/x-tar";
  private static final String FILE = "A file or a directory in the container.";
  private static final String UPGRADED = "The connection carries input and output from here on.";
  private static final String NO_CLUSTER_VOLUMES = "Waggle has no cluster volumes.";

  private HostOperations() {}

  static void addTo(OpenApi api) {
    system(api);
    events(api);
    storage(api);
    api.section(
        "Container",
        "A manager reaches a task's container on whichever node it runs. Bodies are those of that node's engine.");
    containers(api);
    files(api);
    terminals(api);
  }

  private static void system(OpenApi api) {
    api.section("System", "The node that is asked.");
    api.get(
            "/_ping",
            "ping",
            "Says that the node answers. The headers Api-Version and Swarm tell its newest version and its role.")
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
            "Shows the engine's facts, and this node's place in the swarm. Swarm.Error says what is wrong and what to do.")
        .answers(
            200, object(Map.of("Swarm", object(swarm), "ServerVersion", TEXT, "Warnings", TEXTS)));
  }

  private static void events(OpenApi api) {
    Map<String, Object> actor = object(Map.of("ID", TEXT, "Attributes", OBJECT));
    api.get("/events", "followEvents", "Sends the swarm's events, merged with the engine's.")
        .text("since", "Begin at this time, in seconds since 1970.")
        .text("until", "End at this time.")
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
            "One event a line. From version 1.52 the type is application/jsonl, or by Accept application/x-ndjson or application/json-seq.");
  }

  private static void storage(OpenApi api) {
    api.section("Storage", "This host's own, with the meaning of the client's version.");
    api.post("/volumes/create", "createVolume", "Makes a volume on this host.")
        .takes(JSON, OBJECT)
        .mayAnswer(501, NO_CLUSTER_VOLUMES)
        .answers(201, OBJECT);
    api.on("PUT", "/volumes/{name}", "updateVolume", "Would change a cluster volume.")
        .mayAnswer(501, NO_CLUSTER_VOLUMES);
    api.post(
            "/volumes/prune",
            "pruneVolumes",
            "Removes unused volumes. From version 1.42 named ones stay, unless the filter `all` is set.")
        .filters("all, label, label!")
        .answers(200, object(Map.of("VolumesDeleted", TEXTS, "SpaceReclaimed", NUMBER)));
    api.get("/system/df", "showDiskUsage", "Shows what the engine keeps on the disk.")
        .text("type", "`container`, `image`, `volume` or `build-cache`; may be repeated.")
        .answers(200, OBJECT);
  }

  private static void containers(OpenApi api) {
    api.post(
            "/containers/create",
            "createContainer",
            "Makes a container on this host. It may name attachable overlays; for the engine's socket it gets the node's.")
        .text("name", "What to call it.")
        .takes(JSON, OBJECT)
        .answers(201, object(Map.of("Id", TEXT, "Warnings", TEXTS)));
    api.get(ONE + "/json", "inspectContainer", "Shows a container.")
        .flag("size", "Measure its files, too.")
        .answers(200, OBJECT);
    api.get(ONE + "/top", "listProcesses", "Lists its processes.")
        .text("ps_args", "Options for ps.")
        .answers(200, OBJECT);
    api.get(ONE + "/stats", "followUsage", "Sends what it uses of its machine.")
        .flag("stream", "False for one sample only.")
        .flag("one-shot", "Do not wait for a second sample to compare with.")
        .sends(JSON, OBJECT, "One sample a line.");
    api.get(ONE + "/logs", "readContainerLogs", "Sends what it has printed.")
        .text("until", "No lines after this time.")
        .sendsLogs();
    api.post(ONE + "/wait", "awaitContainer", "Answers its exit code when it has ended.")
        .text("condition", "`not-running`, `next-exit` or `removed`.")
        .answers(200, object(Map.of("StatusCode", NUMBER)));
    api.post(ONE + "/kill", "signalContainer", "Signals its first process.")
        .text("signal", "A name or a number; SIGKILL if absent.")
        .answersNothing(204);
  }

  private static void files(OpenApi api) {
    api.on(
            "HEAD",
            ONE + "/archive",
            "statFile",
            "Describes a file, in the header X-Docker-Container-Path-Stat.")
        .text("path", FILE)
        .answersNothing(200);
    api.get(ONE + "/archive", "copyOut", "Copies files out of it.")
        .text("path", FILE)
        .sends(TAR, BYTES, "The files.");
    api.on("PUT", ONE + "/archive", "copyIn", "Copies files into it.")
        .text("path", "The directory to unpack them in.")
        .flag("copyUIDGID", "Give them to the container's user.")
        .flag("noOverwriteDirNonDir", "Never replace a directory by a file, or the reverse.")
        .takes(TAR, BYTES)
        .answersNothing(200);
  }

  private static void terminals(OpenApi api) {
    attached(api.post(ONE + "/attach", "attach", "Connects to its first process.")).sendsOutput();
    attached(api.get(ONE + "/attach/ws", "attachByWebSocket", "Connects to it by a WebSocket."));
    sized(api.post(ONE + "/resize", "resizeContainer", "Sets the size of its terminal."));
    api.post(ONE + "/exec", "prepareCommand", "Prepares a command to run in it.")
        .takes(JSON, OBJECT)
        .answers(201, object(Map.of("Id", TEXT)));
    api.post("/exec/{exec}/start", "startCommand", "Runs a prepared command.")
        .takes(JSON, object(Map.of("Detach", FLAG, "Tty", FLAG)))
        .mayAnswer(101, UPGRADED)
        .sendsOutput();
    sized(
        api.post("/exec/{exec}/resize", "resizeCommand", "Sets the size of a command's terminal."));
    api.get(
            "/exec/{exec}/json",
            "inspectCommand",
            "Shows whether a command runs, and its exit code.")
        .answers(200, OBJECT);
  }

  private static Operation attached(Operation operation) {
    return operation
        .flag("stream", "What it prints from now on.")
        .flag("logs", "What it has printed before.")
        .flag("stdin", "Standard input.")
        .flag("stdout", "Standard output.")
        .flag("stderr", "Standard error.")
        .text("detachKeys", "The keys that end the connection.")
        .mayAnswer(101, UPGRADED);
  }

  private static void sized(Operation operation) {
    operation.number("h", "Rows.").number("w", "Columns.").answersNothing(200);
  }
}
