package dev.waggle.cli.migrate;

import dev.waggle.cli.command.Failure;
import dev.waggle.json.EngineJson;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.testing.FakeNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** Docker's answers as {@code record.sh} has recorded them, and a new swarm to import them into. */
final class Recorded {
  private static final NetworkInspect INGRESS =
      EngineJson.api()
          .fromJson(
              """
              {"Name":"ingress","Id":"own","Scope":"swarm","Driver":"overlay","Ingress":true,
               "IPAM":{"Driver":"default","Config":[{"Subnet":"10.0.0.0/24"}]}}\
              """,
              NetworkInspect.class);

  private Recorded() {}

  /** The swarm of this engine, read through a socket, after a change of the recording's text. */
  static Inventory docker(int engine, UnaryOperator<String> edit) throws IOException, Failure {
    Map<?, ?> answers;
    try (InputStream in = Recorded.class.getResourceAsStream("docker-" + engine + ".json")) {
      String text = new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      answers = EngineJson.api().fromJson(edit.apply(text), Map.class);
    }
    Path directory = Files.createTempDirectory("docker");
    Path socket = directory.resolve("sock");
    try (FakeNode docker = new FakeNode(socket, request -> answer(answers, request))) {
      return new SwarmReader(docker.socket()).readWithTasks();
    } finally {
      Files.deleteIfExists(socket);
      Files.delete(directory);
    }
  }

  private static String answer(Map<?, ?> answers, String request) {
    Object body = request.startsWith("GET ") ? answers.get(request.split(" ", -1)[1]) : null;
    if (body == null && request.startsWith("GET /volumes ")) {
      return FakeNode.json(200, "{}"); // the recorded swarms have no cluster volumes
    }
    return body == null
        ? FakeNode.json(404, "{\"message\":\"not recorded\"}")
        : "HTTP/1.1 200 OK\r\n\r\n" + EngineJson.api().toJson(body);
  }

  /** A swarm with its default ingress network, these nodes and services, and Docker's secrets. */
  static Inventory here(Inventory docker, List<Node> nodes, Service... services) {
    return here(docker, INGRESS, nodes, services);
  }

  static Inventory here(
      Inventory docker, NetworkInspect network, List<Node> nodes, Service... services) {
    return new Inventory(
        new Inventory.Swarm("own", Version.NONE, ClusterSpec.DEFAULT, List.of(), 24, 4789),
        nodes,
        List.of(network),
        Map.of("ownbridge", "bridge", "ownhost", "host"),
        List.of(),
        docker.secrets(),
        List.of(services),
        List.of(),
        List.of());
  }

  /** The machine after it has joined, with a new id and no labels. */
  static Node joined(Inventory docker, String hostname, Role role) {
    return docker
        .nodesNamed(hostname)
        .getFirst()
        .withId(new NodeId("0".repeat(25 - hostname.length()) + hostname))
        .withSpec(NodeSpec.of(role, Availability.ACTIVE));
  }
}
