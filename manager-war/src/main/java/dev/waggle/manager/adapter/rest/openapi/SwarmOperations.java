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
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.Locale;
import java.util.Map;

/** Docker's operations on the swarm and its objects. */
final class SwarmOperations {
  private static final String LOCAL = " Available only on the node's API socket.";
  private static final String AUTH =
      "Credentials with which nodes pull the image: JSON as base64url.";

  private SwarmOperations() {}

  static void addTo(OpenApi api) {
    swarm(api);
    nodes(api);
    services(api);
    tasks(api);
    api.section("Secret", "Sensitive files for tasks. No response contains their data.");
    payloads(api, Secret.class, SecretSpec.class, "id, label, name, names");
    api.section("Config", "Non-sensitive files for tasks.");
    payloads(api, Config.class, ConfigSpec.class, "id, label, name");
    networks(api);
  }

  private static void swarm(OpenApi api) {
    api.section("Swarm", "The swarm as a whole, and this node's membership.");
    api.get("/swarm", "inspectSwarm", "Shows the swarm's settings, root CA and join tokens.")
        .answers(Cluster.class);
    api.post("/swarm/init", "initSwarm", "Creates a swarm and returns this node's id." + LOCAL)
        .takes(SwarmInitRequest.class)
        .answers(String.class);
    api.post("/swarm/join", "joinSwarm", "Joins a swarm in the role of the token." + LOCAL)
        .takes(SwarmJoinRequest.class)
        .answersNothing(200);
    api.post("/swarm/leave", "leaveSwarm", "Leaves the swarm and stops this node's tasks." + LOCAL)
        .flag("force", "Leave even as a manager, and even if the swarm loses quorum.")
        .answersNothing(200);
    api.post(
            "/swarm/update",
            "updateSwarm",
            "Replaces the swarm's spec. A new ForceRotate value or signing key in CAConfig rotates the CA.")
        .versioned()
        .flag("rotateWorkerToken", "Rotate the join token for workers.")
        .flag("rotateManagerToken", "Rotate the join token for managers.")
        .flag("rotateManagerUnlockKey", "Rotate the unlock key.")
        .takes(ClusterSpec.class)
        .answersNothing(200);
    api.get(
            "/swarm/unlockkey",
            "showUnlockKey",
            "Shows the unlock key. It is empty without autolock.")
        .answers(UnlockKey.class);
    api.post("/swarm/unlock", "unlockManager", "Unlocks a locked manager." + LOCAL)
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
    api.delete("/nodes/{id}", "removeNode", "Removes a node. Demote a manager first.")
        .flag("force", "Remove it even if it is not down.")
        .answersNothing(200);
  }

  private static void services(OpenApi api) {
    api.section("Service", "What to run, with how many replicas, and where.");
    api.get("/services", "listServices", "Lists services.")
        .filters("id, label, mode, name, runtime")
        .flag("status", "Include the counts of running and desired tasks.")
        .lists(Service.class);
    api.get("/services/{id}", "inspectService", "Shows one service.")
        .flag("insertDefaults", "Fill empty fields with their defaults.")
        .answers(Service.class);
    api.post(
            "/services/create",
            "createService",
            "Creates a service. Its tasks start after the response.")
        .header("X-Registry-Auth", AUTH)
        .takes(ServiceSpec.class)
        .answers(201, object(Map.of("ID", TEXT, "Warnings", TEXTS)));
    api.post(
            "/services/{id}/update",
            "updateService",
            "Replaces a service's spec. Its UpdateConfig controls how its tasks are replaced.")
        .versioned()
        .text("rollback", "`previous` rolls back to the previous spec and ignores the one sent.")
        .text(
            "registryAuthFrom",
            "Which credentials to keep if none are sent: `spec` or `previous-spec`.")
        .header("X-Registry-Auth", AUTH)
        .takes(ServiceSpec.class)
        .answers(200, object(Map.of("Warnings", TEXTS)));
    api.delete("/services/{id}", "removeService", "Removes a service. Its tasks stop afterwards.")
        .answersNothing(200);
    api.get(
            "/services/{id}/logs",
            "readServiceLogs",
            "Sends the logs of a service's tasks. A line on stderr names each node that does not respond.")
        .sendsLogs();
  }

  private static void tasks(OpenApi api) {
    api.section("Task", "Attempts to run a replica, each on one node.");
    api.get("/tasks", "listTasks", "Lists tasks, including stopped ones that are still kept.")
        .filters("desired-state, id, label, name, node, runtime, service")
        .lists(Task.class);
    api.get("/tasks/{id}", "inspectTask", "Shows one task.").answers(Task.class);
    api.get("/tasks/{id}/logs", "readTaskLogs", "Sends a task's logs.").sendsLogs();
  }

  private static void payloads(OpenApi api, Class<?> stored, Class<?> spec, String filters) {
    String kind = stored.getSimpleName();
    String noun = kind.toLowerCase(Locale.ROOT);
    String base = "/" + noun + "s";
    api.get(base, "list" + kind + "s", "Lists " + noun + "s.").filters(filters).lists(stored);
    api.get(base + "/{id}", "inspect" + kind, "Shows one " + noun + ".").answers(stored);
    api.post(base + "/create", "create" + kind, "Creates a " + noun + ".")
        .takes(spec)
        .answers(201, object(Map.of("ID", TEXT)));
    api.post(base + "/{id}/update", "update" + kind, "Updates the labels. Nothing else may change.")
        .versioned()
        .takes(spec)
        .answersNothing(200);
    api.delete(base + "/{id}", "remove" + kind, "Removes an unused " + noun + ".")
        .answersNothing(204);
  }

  private static void networks(OpenApi api) {
    api.section("Network", "The swarm's networks, together with those of the host's engine.");
    api.get("/networks", "listNetworks", "Lists networks.")
        .filters("dangling, driver, id, label, name, scope, type")
        .lists(NetworkInspect.class);
    api.get("/networks/{id}", "inspectNetwork", "Shows one network.")
        .flag("verbose", "Include its services and their tasks on all nodes.")
        .text("scope", "Search only this scope: `swarm` or `local`.")
        .answers(NetworkInspect.class);
    api.post(
            "/networks/create",
            "createNetwork",
            "Creates a network. An overlay belongs to the swarm.")
        .takes(NetworkCreateRequest.class)
        .answers(201, object(Map.of("Id", TEXT, "Warning", TEXT)));
    api.delete("/networks/{id}", "removeNetwork", "Removes an unused network.").answersNothing(204);
    api.post("/networks/prune", "pruneNetworks", "Removes all unused networks.")
        .filters("label, label!, until")
        .answers(200, object(Map.of("NetworksDeleted", TEXTS)));
    api.post(
            "/networks/{id}/connect",
            "connectContainer",
            "Connects a container on this host to a network. An overlay must be attachable.")
        .takes(JSON, object(Map.of("Container", TEXT, "EndpointConfig", OBJECT)))
        .answersNothing(200);
    api.post("/networks/{id}/disconnect", "disconnectContainer", "Disconnects a container.")
        .takes(JSON, object(Map.of("Container", TEXT, "Force", FLAG)))
        .answersNothing(200);
  }
}
