package dev.waggle.cli.doctor;

import static dev.waggle.cli.doctor.Finding.fail;
import static dev.waggle.cli.doctor.Finding.ok;
import static dev.waggle.cli.doctor.Finding.unknown;
import static dev.waggle.cli.doctor.Finding.warn;
import static dev.waggle.model.meta.ShellWord.argument;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.Failure;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.node.AgentSocket;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the status that the local node reports for itself and, on a manager, for all nodes. */
final class RunningNode {
  private static final String NODE = "node";

  /** Longer than the 20 s for which a starting manager holds requests. */
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private record Health(List<Check> checks) {}

  private record Check(String name, String status, Optional<Details> data) {}

  private record Details(Optional<String> reason) {}

  private record Info(Swarm swarm) {}

  private record Swarm(
      String localNodeState, boolean controlAvailable, Optional<List<String>> warnings) {}

  private record NodeSummary(
      String id, Description description, Status status, Optional<Manager> managerStatus) {}

  private record Description(Optional<String> hostname) {}

  private record Status(String state, Optional<String> message) {}

  private record Manager(String reachability) {}

  private record Service(Optional<Ports> endpoint, Spec spec) {}

  private record Ports(Optional<List<NetworkRef>> virtualIps) {}

  private record Spec(Optional<Template> taskTemplate, Optional<List<NetworkRef>> networks) {}

  private record Template(Optional<List<NetworkRef>> networks) {}

  private record NetworkRef(Optional<String> target, Optional<String> addr) {}

  private final NodeOptions options;
  private final Path socket;
  private final Connection.Local api;
  private final boolean answersPing;

  RunningNode(NodeOptions options) {
    this.options = options;
    this.socket = options.data().resolve("waggle.sock");
    this.api = new Connection.Local(socket, LIMIT);
    this.answersPing = api.answersPing();
  }

  boolean isRunning() {
    return answersPing || options.hasProcess();
  }

  List<Finding> check(KnownSwarm swarm) {
    if (!answersPing) {
      return List.of(notAnswering(swarm));
    }
    try {
      List<Finding> findings = new ArrayList<>(health());
      Info info = api.get("/info", Info.class);
      info.swarm()
          .warnings()
          .orElse(List.of())
          .forEach(warning ->
              findings.add(
                  warn(
                      NODE,
                      warning.replaceFirst("^WARNING: ", "").replaceAll("\\s+", " "),
                      docker("info"))));
      String state = info.swarm().localNodeState();
      if (state.equals("error") || state.equals("pending")) {
        findings.add(fail(NODE, "its state in the swarm is " + state, docker("info")));
      }
      if (!info.swarm().controlAvailable()) {
        networkErrors().forEach(trouble -> findings.add(warn(NODE, trouble, logCommand())));
      }
      if (findings.isEmpty()) {
        findings.add(ok(NODE, "ready, " + roleText(info.swarm())));
      }
      if (info.swarm().controlAvailable()) {
        findings.addAll(nodes());
      }
      return findings;
    } catch (IOException | Failure | MalformedJsonException e) {
      return List.of(
          fail(NODE, "the node does not answer properly: " + e.getMessage(), logCommand()));
    }
  }

  private Finding notAnswering(KnownSwarm swarm) {
    Path data = options.data();
    if (Files.exists(data) && !Files.isReadable(data)) {
      return unknown(
          NODE,
          "this user may not read " + data,
          "sudo waggle doctor --data-dir " + argument(data));
    }
    if (options.hasProcess()) {
      return fail(
          NODE,
          "the node does not answer at " + socket + ": it is starting, or hangs",
          logCommand());
    }
    return swarm.isMember()
        ? fail(
            NODE,
            "the node in " + data + " is in a swarm, but does not run",
            "systemctl start waggle   # or: waggle node --data-dir " + argument(data))
        : ok(NODE, "none runs in " + data + ", and it is in no swarm");
  }

  private static String roleText(Swarm swarm) {
    if (swarm.localNodeState().equals("inactive")) {
      return "in no swarm";
    }
    return swarm.controlAvailable() ? "a manager" : "a worker";
  }

  private List<Finding> health() throws IOException {
    // A node that is not ready sends its checks with status 503.
    byte[] body = api.send("GET", "/health/ready", "", LIMIT).body();
    List<Finding> findings = new ArrayList<>();
    for (Check check : EngineJson.api().fromJson(body, Health.class).checks()) {
      if (!check.status().equals("UP")) {
        String why = check.data().flatMap(Details::reason).orElse(check.name() + " is down");
        findings.add(fail(NODE, "not ready: " + why, docker("info")));
      }
    }
    String metrics = api.get("/metrics");
    if (metrics.lines().anyMatch(line -> line.matches("waggle_agent_connected(\\{.*})? 0"))) {
      findings.add(
          fail(NODE, "no session with the leader, so this node gets no tasks", docker("info")));
    }
    return findings;
  }

  /** Returns the network problems that a worker's agent reports. Needs the node's user. */
  private List<String> networkErrors() {
    try {
      HttpAnswer answer =
          new LocalHttp(AgentSocket.in(options.data())).post(AgentSocket.CONDITION, "{}", LIMIT);
      return answer.isSuccess()
          ? EngineJson.log().fromJson(answer.body(), AgentSocket.Condition.class).troubles()
          : List.of();
    } catch (IOException _) {
      return List.of();
    }
  }

  /** Checks each node's status, which includes its agent's errors, such as unreachable peers. */
  private List<Finding> nodes() {
    List<NodeSummary> nodes;
    try {
      nodes = api.list("/nodes", NodeSummary.class);
    } catch (Failure e) {
      return List.of(fail("swarm", e.line(), docker("info")));
    }
    List<Finding> findings = new ArrayList<>();
    for (NodeSummary node : nodes) {
      String name = node.description().hostname().orElse(node.id());
      String inspect = docker("node inspect --pretty " + argument(node.id()));
      Optional<String> message =
          node.status()
              .message()
              .filter(text -> !text.isEmpty() && !FrozenText.LOCAL_MODE.is(text));
      if (!node.status().state().equals("ready")) {
        String state = "is " + node.status().state();
        findings.add(fail(name, message.map(why -> state + ": " + why).orElse(state), inspect));
      } else if (node.managerStatus()
          .filter(m -> m.reachability().equals("unreachable"))
          .isPresent()) {
        findings.add(fail(name, "the leader cannot reach this manager", inspect));
      } else if (message.isPresent()) {
        findings.add(warn(name, "reports: " + message.get(), "waggle doctor   # on " + name));
      }
    }
    return findings.isEmpty()
        ? List.of(ok("swarm", "has a leader, and all nodes are Ready (" + nodes.size() + ")"))
        : findings;
  }

  /** Whether it is known that no service uses an overlay. Only a manager can know that. */
  boolean hasNoServiceOnOverlays() {
    try {
      return answersPing
          && api.list("/services", Service.class).stream()
              .allMatch(service ->
                  isNone(service.endpoint().flatMap(Ports::virtualIps))
                      && isNone(service.spec().networks())
                      && isNone(service.spec().taskTemplate().flatMap(Template::networks)));
    } catch (Failure | MalformedJsonException _) {
      return false;
    }
  }

  private static boolean isNone(Optional<List<NetworkRef>> refs) {
    return refs.orElse(List.of()).isEmpty();
  }

  private String docker(String command) {
    return "docker -H " + argument("unix://" + socket) + " " + command;
  }

  private String logCommand() {
    return "tail " + argument(options.data().resolve("log/server.0.log"));
  }
}
