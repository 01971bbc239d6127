package dev.waggle.manager.adapter.rest.openapi;

import static dev.waggle.manager.adapter.rest.openapi.Operation.JSON;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.FLAG;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.OBJECT;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.TEXT;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.TEXTS;
import static dev.waggle.manager.adapter.rest.openapi.Shapes.object;

import dev.waggle.model.api.NetworkCreateRequest;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.api.SwarmInitRequest;
import dev.waggle.model.api.SwarmJoinRequest;
import dev.waggle.model.api.UnlockKey;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.ClusterSpec;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.ServiceSpec;
import java.util.Locale;
import java.util.Map;

/** Docker's operations on the swarm and its objects. */
final class SwarmOperations {
  private static final String LOCAL = " Only on the node's socket.";
  private static final String AUTH =
      "Credentials with which nodes pull the image: JSON as base64url.";

  private SwarmOperations() {}

  static void addTo(OpenApi api) {
    swarm(api);
    nodes(api);
    services(api);
    tasks(api);
    api.section("Secret", "Files for tasks, whose data no answer shows.");
    payloads(api, Secret.class, SecretSpec.class, "id, label, name, names");
    api.section("Config", "Files for tasks that are no secret.");
    payloads(api, Config.class, ConfigSpec.class, "id, label, name");
    networks(api);
  }

  private static void swarm(OpenApi api) {
    api.section("Swarm", "The swarm as a whole, and this node's membership.");
    api.get("/swarm", "inspectSwarm", "Shows the swarm's settings, root and join tokens.")
        .answers(Cluster.class);
    api.post("/swarm/init", "initSwarm", "Founds a swarm, and answers this node's id." + LOCAL)
        .takes(SwarmInitRequest.class)
        .answers(String.class);
    api.post("/swarm/join", "joinSwarm", "Joins in the role that the token gives." + LOCAL)
        .takes(SwarmJoinRequest.class)
        .answersNothing(200);
    api.post("/swarm/leave", "leaveSwarm", "Leaves, and stops this node's tasks." + LOCAL)
        .flag("force", "Also as a manager, whatever becomes of the majority.")
        .answersNothing(200);
    api.post(
            "/swarm/update",
            "updateSwarm",
            "Replaces the swarm's spec. Another ForceRotate or signing key in CAConfig rotates the CA.")
        .versioned()
        .flag("rotateWorkerToken", "Make a new join token for workers.")
        .flag("rotateManagerToken", "Make a new join token for managers.")
        .flag("rotateManagerUnlockKey", "Make a new key for locked managers.")
        .takes(ClusterSpec.class)
        .answersNothing(200);
    api.get(
            "/swarm/unlockkey",
            "showUnlockKey",
            "Shows the key for locked managers. It is empty without autolock.")
        .answers(UnlockKey.class);
    api.post("/swarm/unlock", "unlockManager", "Lets a locked manager open its data." + LOCAL)
        .takes(UnlockKey.class)
        .answersNothing(200);
  }

  private static void nodes(OpenApi api) {
    api.section("Node", "The swarm's machines.");
    api.get("/nodes", "listNodes", "Lists nodes as the leader sees them.")
        .filters("id, label, membership, name, node.label, role")
        .lists(Node.class);
    api.get("/nodes/{id}", "inspectNode", "Shows one node.").answers(Node.class);
    api.post("/nodes/{id}/update", "updateNode", "Sets a node's role, availability and labels.")
        .versioned()
        .takes(NodeSpec.class)
        .answersNothing(200);
    api.delete("/nodes/{id}", "removeNode", "Forgets a node. A manager must be demoted first.")
        .flag("force", "Also if it is not down.")
        .answersNothing(200);
  }

  private static void services(OpenApi api) {
    api.section("Service", "What is to run, how often and where.");
    api.get("/services", "listServices", "Lists services.")
        .filters("id, label, mode, name, runtime")
        .flag("status", "Count each one's running and wanted tasks.")
        .lists(Service.class);
    api.get("/services/{id}", "inspectService", "Shows one service.")
        .flag("insertDefaults", "Show the values that hold where the spec names none.")
        .answers(Service.class);
    api.post(
            "/services/create",
            "createService",
            "Stores a new service. Its tasks start after the answer.")
        .header("X-Registry-Auth", AUTH)
        .takes(ServiceSpec.class)
        .answers(201, object(Map.of("ID", TEXT, "Warnings", TEXTS)));
    api.post(
            "/services/{id}/update",
            "updateService",
            "Replaces a service's spec. Tasks follow at the pace of its UpdateConfig.")
        .versioned()
        .text("rollback", "`previous` goes back to the spec before, instead of the one sent.")
        .text(
            "registryAuthFrom",
            "Whose credentials stay if none are sent: `spec` or `previous-spec`.")
        .header("X-Registry-Auth", AUTH)
        .takes(ServiceSpec.class)
        .answers(200, object(Map.of("Warnings", TEXTS)));
    api.delete(
            "/services/{id}", "removeService", "Removes a service. Its tasks end after the answer.")
        .answersNothing(200);
    api.get(
            "/services/{id}/logs",
            "readServiceLogs",
            "Sends what its tasks have printed. A node that does not answer costs a line on stderr.")
        .sendsLogs();
  }

  private static void tasks(OpenApi api) {
    api.section("Task", "Attempts to run a replica, each on one node.");
    api.get("/tasks", "listTasks", "Lists tasks, also ended ones that are still kept.")
        .filters("desired-state, id, label, name, node, runtime, service")
        .lists(Task.class);
    api.get("/tasks/{id}", "inspectTask", "Shows one task.").answers(Task.class);
    api.get("/tasks/{id}/logs", "readTaskLogs", "Sends what a task has printed.").sendsLogs();
  }

  private static void payloads(OpenApi api, Class<?> stored, Class<?> spec, String filters) {
    String kind = stored.getSimpleName();
    String word = kind.toLowerCase(Locale.ROOT);
    String all = "/" + word + "s";
    api.get(all, "list" + kind + "s", "Lists " + word + "s.").filters(filters).lists(stored);
    api.get(all + "/{id}", "inspect" + kind, "Shows one " + word + ".").answers(stored);
    api.post(all + "/create", "create" + kind, "Stores a new " + word + ".")
        .takes(spec)
        .answers(201, object(Map.of("ID", TEXT)));
    api.post(all + "/{id}/update", "update" + kind, "Sets its labels. All else must stay as it is.")
        .versioned()
        .takes(spec)
        .answersNothing(200);
    api.delete(all + "/{id}", "remove" + kind, "Removes one that no service uses.")
        .answersNothing(204);
  }

  private static void networks(OpenApi api) {
    api.section("Network", "The swarm's networks, together with those of the host's engine.");
    api.get("/networks", "listNetworks", "Lists networks.")
        .filters("dangling, driver, id, label, name, scope, type")
        .lists(NetworkInspect.class);
    api.get("/networks/{id}", "inspectNetwork", "Shows one network.")
        .flag("verbose", "With its services and their tasks on all nodes.")
        .text("scope", "Look only among these: `swarm` or `local`.")
        .answers(NetworkInspect.class);
    api.post("/networks/create", "createNetwork", "Makes a network. An overlay is the swarm's.")
        .takes(NetworkCreateRequest.class)
        .answers(201, object(Map.of("Id", TEXT, "Warning", TEXT)));
    api.delete("/networks/{id}", "removeNetwork", "Removes a network that nothing uses.")
        .answersNothing(204);
    api.post("/networks/prune", "pruneNetworks", "Removes all networks that nothing uses.")
        .filters("label, label!, until")
        .answers(200, object(Map.of("NetworksDeleted", TEXTS)));
    api.post(
            "/networks/{id}/connect",
            "connectContainer",
            "Puts a container of this host on a network. An overlay must be attachable.")
        .takes(JSON, object(Map.of("Container", TEXT, "EndpointConfig", OBJECT)))
        .answersNothing(200);
    api.post("/networks/{id}/disconnect", "disconnectContainer", "Takes a container off a network.")
        .takes(JSON, object(Map.of("Container", TEXT, "Force", FLAG)))
        .answersNothing(200);
  }
}
