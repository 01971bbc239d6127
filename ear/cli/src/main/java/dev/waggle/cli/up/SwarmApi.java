package dev.waggle.cli.up;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.ErrorResponse;
import dev.waggle.cli.command.Failure;
import dev.waggle.json.EngineJson;
import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.model.object.JoinTokens;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The Docker API of one node, over its local socket. */
final class SwarmApi {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

  /** Longer than the 20 s that a join waits for the managers. */
  private static final Duration POST_TIMEOUT = Duration.ofSeconds(60);

  private final Path socket;
  private final Connection.Local client;
  private final Connection.Local postClient;

  SwarmApi(Path socket) {
    this.socket = socket;
    this.client = new Connection.Local(socket, READ_TIMEOUT, Optional.of(this::failure));
    this.postClient = new Connection.Local(socket, POST_TIMEOUT, Optional.of(this::failure));
  }

  record Membership(String localNodeState, String error) {}

  /** The status of a task or a node. */
  record StatusHolder(Status status) {}

  record Status(String state, String err) {}

  private record Info(Membership swarm) {}

  private record Swarm(JoinTokens joinTokens) {}

  private record ServiceBody(Spec spec) {}

  private record Spec(String name, Optional<Mode> mode) {}

  private record Mode(Optional<Replicated> replicated) {}

  private record Replicated(Optional<Long> replicas) {}

  Path socket() {
    return socket;
  }

  boolean answersPing() {
    return client.answersPing();
  }

  Membership membership() {
    return client.get("/info", Info.class).swarm();
  }

  /** Makes a swarm with this node as its first manager. */
  void init(String address) {
    postClient.post("/swarm/init", Map.of("ListenAddr", address, "AdvertiseAddr", address));
  }

  void join(String address, String remote, String token) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("ListenAddr", address);
    body.put("AdvertiseAddr", address);
    body.put("RemoteAddrs", List.of(remote));
    body.put("JoinToken", token);
    postClient.post("/swarm/join", body);
  }

  String managerToken() {
    return client.get("/swarm", Swarm.class).joinTokens().manager();
  }

  /** How many nodes may get tasks, as the leader sees it. */
  long readyNodes() {
    return client.list("/nodes", StatusHolder.class).stream()
        .filter(node -> node.status().state().equals("ready"))
        .count();
  }

  boolean hasService(String name) {
    return service(name).isPresent();
  }

  /** Empty if the service is missing or not replicated. */
  Optional<Long> replicasOf(String name) {
    return service(name)
        .flatMap(Spec::mode)
        .flatMap(Mode::replicated)
        .flatMap(Replicated::replicas);
  }

  private Optional<Spec> service(String name) {
    return client.list("/services", ServiceBody.class).stream()
        .map(ServiceBody::spec)
        .filter(spec -> spec.name().equals(name))
        .findFirst();
  }

  void createService(String name, String image, List<String> command, int replicas) {
    Map<String, ?> task = Map.of("ContainerSpec", Map.of("Image", image, "Args", command));
    Map<String, ?> mode = Map.of("Replicated", Map.of("Replicas", replicas));
    postClient.post("/services/create", Map.of("Name", name, "TaskTemplate", task, "Mode", mode));
  }

  void removeService(String name) {
    client.delete("/services/" + name);
  }

  List<StatusHolder> tasks() {
    return client.list("/tasks", StatusHolder.class);
  }

  /** The tasks of the service that are to run. */
  List<StatusHolder> tasksOf(String service) {
    String filters =
        EngineJson.api()
            .toJson(Map.of("service", List.of(service), "desired-state", List.of("running")));
    return client.list("/tasks?filters=" + URLEncoder.encode(filters, UTF_8), StatusHolder.class);
  }

  LinkGrant consoleLink(LinkRequest request) {
    return postClient.post(Paths.CONSOLE_LINKS, request, LinkGrant.class, "");
  }

  private RuntimeException failure(String path, Exception cause) {
    if (cause instanceof ErrorResponse error) {
      return new Failure(1, error.getMessage(), error.isTemporary());
    }
    return cause instanceof IOException
        ? new Failure(1, "no answer on " + socket + ": " + cause.getMessage(), true)
        : new Failure("cannot read the answer to " + path + ": " + cause.getMessage());
  }
}
