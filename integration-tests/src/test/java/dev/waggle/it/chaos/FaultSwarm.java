package dev.waggle.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleSwarm;
import dev.waggle.it.container.UnixHttp;
import dev.waggle.it.container.UnixHttp.Answer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.awaitility.core.ConditionFactory;

/** One swarm: the first machines are its managers, the others its workers. */
public final class FaultSwarm implements AutoCloseable {
  /** A generous timeout that only turns a hang into a failure. */
  static final Duration TIMEOUT = Duration.ofMinutes(4);

  /** The default heartbeat period. The failure detection timeouts derive from it. */
  private static final Duration HEARTBEAT = Duration.ofSeconds(5);

  private static final String SETTINGS = "/waggle/v1/settings";

  private final WaggleSwarm nodes;
  private final int managers;
  private final int machines;

  private FaultSwarm(Hosts hosts, int managers, int workers) {
    this(Swarms.ofWaggle(hosts), managers, workers);
  }

  private FaultSwarm(WaggleSwarm nodes, int managers, int workers) {
    this.nodes = nodes;
    this.managers = managers;
    this.machines = managers + workers;
  }

  /** Starts a swarm on machines without engines, where tasks are processes. */
  static FaultSwarm ofProcesses(String prefix, String network, int managers, int workers) {
    return begun(new FaultSwarm(Swarms.bareHosts(prefix, network), managers, workers));
  }

  /**
   * Starts managers on machines without engines.
   *
   * @param clocks whether they get {@link WallClocks}
   */
  static FaultSwarm ofChaos(int managers, boolean clocks) {
    FaultSwarm swarm = new FaultSwarm(Swarms.bareHosts("chao", "10.57.1"), managers, 0);
    if (clocks) {
      swarm.nodes.beforeLaunch(host -> WallClocks.environment(swarm.hosts(), host));
    }
    return begun(swarm);
  }

  /** Three managers without engines, each with its data directory on a disk of its own. */
  static FaultSwarm ofDisks() {
    FaultSwarm swarm = new FaultSwarm(Swarms.bareHosts("powr", "10.57.2"), 3, 0);
    swarm.nodes.beforeLaunch(host -> {
      if (!Files.exists(swarm.nodes.dataDirectory(host))) {
        swarm.addDisk(host);
      }
      return Map.of();
    });
    return begun(swarm);
  }

  /** Forms a swarm of nodes that the caller has prepared but not started. */
  public static FaultSwarm of(WaggleSwarm nodes, int managers, int workers) {
    return begun(new FaultSwarm(nodes, managers, workers));
  }

  /** Takes over the managers that an earlier run has left running. */
  public static FaultSwarm kept(WaggleSwarm nodes, int managers) {
    return new FaultSwarm(nodes, managers, 0);
  }

  /** Mounts the data disk. Logs go elsewhere, so that a power cut keeps their last lines. */
  private void addDisk(int host) {
    Path data = nodes.dataDirectory(host);
    hosts().addDisk(host, data);
    try {
      Files.createSymbolicLink(
          data.resolve("log"), Files.createDirectory(data.resolveSibling("log")));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts a swarm on machines with an engine each. */
  static FaultSwarm ofContainers(int managers, int workers) {
    return begun(new FaultSwarm(Swarms.hosts("flte", "10.56.0"), managers, workers));
  }

  /**
   * Starts three managers with engines and three times the heartbeat period, so that a node that
   * restarts slowly on a busy build machine is not marked Down.
   */
  static FaultSwarm ofSlowManagers() {
    return begun(new FaultSwarm(Swarms.hosts("fltq", "10.55.0"), 3, 0), HEARTBEAT.multipliedBy(3));
  }

  /** Three managers and a worker that run the released version. */
  static FaultSwarm ofReleased(boolean engines) {
    Hosts hosts = engines ? Swarms.hosts("relc", "10.55.1") : Swarms.bareHosts("relp", "10.55.2");
    return begun(
        new FaultSwarm(new WaggleSwarm(hosts, Swarms.released()), 3, 1), HEARTBEAT.multipliedBy(3));
  }

  /** A manager and two workers that the caller starts and joins. */
  static FaultSwarm unformed(Hosts hosts) {
    return new FaultSwarm(hosts, 1, 2);
  }

  private static FaultSwarm begun(FaultSwarm swarm) {
    return begun(swarm, HEARTBEAT);
  }

  private static FaultSwarm begun(FaultSwarm swarm, Duration heartbeat) {
    try {
      swarm.nodes.start(swarm.machines);
      swarm.initAndJoin(heartbeat);
      return swarm;
    } catch (RuntimeException | AssertionError e) {
      swarm.close();
      throw e;
    }
  }

  private void initAndJoin(Duration heartbeat) {
    post(
        1,
        "/swarm/init",
        """
        {"ListenAddr":"0.0.0.0:2377","AdvertiseAddr":"%s","Spec":{"Dispatcher":{"HeartbeatPeriod":%d}}}\
        """
            .formatted(hosts().address(1), heartbeat.toNanos()));
    for (int host = 2; host <= machines; host++) {
      join(host, 1);
    }
    awaitHealthy();
  }

  /** Runs the upgrade with a longer grace period, as an operator of slow machines would. */
  void withLongGrace(Runnable upgrade) {
    Duration before = Duration.ofNanos(get(1, SETTINGS).path("Grace").asLong());
    setGrace(TIMEOUT);
    try {
      upgrade.run();
    } finally {
      setGrace(before);
    }
  }

  private void setGrace(Duration grace) {
    post(1, SETTINGS, "{\"Grace\":" + grace.toNanos() + "}");
  }

  /**
   * Joins the machine in its role through the manager {@code by}. As with Docker, a slow join
   * continues in the background after the response.
   */
  public void join(int host, int by) {
    String role = host <= managers ? "Manager" : "Worker";
    String token = get(by, "/swarm").at("/JoinTokens/" + role).asText();
    Answer answer =
        answer(
            "POST",
            host,
            "/swarm/join",
            """
            {"ListenAddr":"0.0.0.0:2377","AdvertiseAddr":"%s","RemoteAddrs":["%s:2377"],"JoinToken":"%s"}\
            """
                .formatted(hosts().address(host), hosts().address(by), token));
    if (!answer.body().contains("will continue in the background")) {
      assertThat(answer.status()).as(answer.body()).isEqualTo(200);
    }
  }

  public Hosts hosts() {
    return nodes.hosts();
  }

  public WaggleSwarm nodes() {
    return nodes;
  }

  public List<Integer> managers() {
    return IntStream.rangeClosed(1, managers).boxed().toList();
  }

  public List<Integer> workers() {
    return IntStream.rangeClosed(managers + 1, machines).boxed().toList();
  }

  public List<Integer> machines() {
    return IntStream.rangeClosed(1, machines).boxed().toList();
  }

  public List<Integer> allBut(int host) {
    return machines().stream().filter(other -> other != host).toList();
  }

  /** Runs a command on a machine and asserts that it succeeds. */
  void run(int host, String... command) {
    new Command(hosts().on(host, List.of(command)), hosts().environment()).run().required();
  }

  /** Inserts ({@code -I}) or deletes ({@code -D}) a rule that drops all inbound traffic. */
  void firewall(int host, String verb) {
    run(host, "iptables", "-w", verb, "INPUT", "-i", "eth0", "-j", "DROP");
  }

  public UnixHttp api(int host) {
    return new UnixHttp(nodes.socket(host));
  }

  public static ConditionFactory eventually(String what) {
    return await(what)
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(200))
        .ignoreExceptionsInstanceOf(IOException.class);
  }

  /** Repeats a GET until its status is 200, and returns the body. */
  public JsonNode get(int host, String path) {
    return eventually(path + " of machine " + host)
        .until(() -> api(host).get(path), answer -> answer.status() == 200)
        .json();
  }

  /** Sends a POST and asserts a 2xx status. */
  Answer post(int host, String path, String body) {
    return send("POST", host, path, body);
  }

  Answer delete(int host, String path) {
    return send("DELETE", host, path, "");
  }

  private Answer send(String method, int host, String path, String body) {
    Answer answer = answer(method, host, path, body);
    assertThat(answer.status()).as("%s: %s", path, answer.body()).isBetween(200, 299);
    return answer;
  }

  private Answer answer(String method, int host, String path, String body) {
    try {
      return api(host).send(method, path, body);
    } catch (IOException e) {
      throw new UncheckedIOException(path, e);
    }
  }

  /** Returns the nodes that a manager lists, by machine. Retries until the manager answers. */
  public Map<Integer, JsonNode> nodesAt(int asked) {
    Map<Integer, JsonNode> found = new TreeMap<>();
    get(asked, "/nodes").forEach(node -> machineOf(node).ifPresent(host -> found.put(host, node)));
    return found;
  }

  private Optional<Integer> machineOf(JsonNode node) {
    String name = node.at("/Description/Hostname").asText();
    return machines().stream().filter(host -> hosts().name(host).equals(name)).findFirst();
  }

  public String stateOf(int host, int asked) {
    JsonNode node = nodesAt(asked).get(host);
    return node == null ? "none" : node.at("/Status/State").asText();
  }

  static boolean leads(JsonNode node) {
    return node.at("/ManagerStatus/Leader").asBoolean();
  }

  /** Returns the leader's machine according to the manager {@code asked}. */
  int leaderAt(int asked) {
    return eventually("a leader, asked at " + asked)
        .until(
            () ->
                nodesAt(asked).entrySet().stream()
                    .filter(entry -> leads(entry.getValue()))
                    .map(Map.Entry::getKey)
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  public int leader() {
    return leaderAt(1);
  }

  /** A manager that does not lead, and is not one of these. */
  int follower(Integer... except) {
    int leader = leader();
    return managers().stream()
        .filter(host -> host != leader && !List.of(except).contains(host))
        .findFirst()
        .orElseThrow();
  }

  /** Replaces the leader until a wanted manager leads. */
  void letLead(IntPredicate wanted) {
    int next = managers().stream().filter(wanted::test).findFirst().orElseThrow();
    eventually("a wanted manager leads")
        .until(() -> {
          int leader = leader();
          if (!wanted.test(leader)) {
            handOver(leader, next);
          }
          return wanted.test(leader());
        });
  }

  /**
   * Candidates campaign in a fixed order, so the last of three never wins by itself. Here the
   * others miss an entry, and so do not get its vote.
   */
  private void handOver(int leader, int next) {
    List<Integer> others = managers().stream().filter(one -> one != leader && one != next).toList();
    others.forEach(other -> dropRaft(other, leader, "-I"));
    try {
      post(leader, "/configs/create", "{\"Name\":\"election\",\"Data\":\"eA==\"}");
      delete(leader, "/configs/election");
      pauseUntilReplaced(leader, next);
    } finally {
      others.forEach(other -> dropRaft(other, leader, "-D"));
    }
    awaitHealthy();
  }

  private void dropRaft(int host, int from, String verb) {
    run(
        host,
        "iptables",
        "-w",
        verb,
        "INPUT",
        "-s",
        hosts().address(from),
        "-p",
        "tcp",
        "-m",
        "multiport",
        "--ports",
        "2378",
        "-j",
        "DROP");
  }

  void deposeLeader() {
    int leader = leader();
    pauseUntilReplaced(leader, follower(leader));
    awaitHealthy();
  }

  private void pauseUntilReplaced(int leader, int asked) {
    nodes.signal(leader, "STOP");
    try {
      eventually("another leader").until(() -> leaderAt(asked) != leader);
    } finally {
      nodes.signal(leader, "CONT");
    }
  }

  /** Kills the nodes at once, and starts them in this order with their data. */
  void killAndRestart(List<Integer> order) {
    order.forEach(host -> nodes.signal(host, "KILL"));
    order.forEach(host -> nodes.end(host, "KILL"));
    order.forEach(nodes::launch);
    awaitHealthy();
  }

  /** Waits until every manager lists all nodes ready and reachable, and names the same leader. */
  public void awaitHealthy() {
    for (int asked : managers()) {
      eventually("all ready, asked at machine " + asked)
          .untilAsserted(() -> assertThat(unwell(asked)).isEmpty());
    }
    // An election may fall between two of the questions.
    eventually("all name one leader")
        .untilAsserted(
            () -> assertThat(managers().stream().map(this::leaderAt).distinct()).hasSize(1));
  }

  private List<String> unwell(int asked) throws IOException {
    Answer answer = api(asked).get("/nodes");
    if (answer.status() != 200) {
      return List.of(answer.body());
    }
    Predicate<JsonNode> well =
        node ->
            node.at("/Status/State").asText().equals("ready")
                && (node.at("/Spec/Role").asText().equals("worker")
                    || node.at("/ManagerStatus/Reachability").asText().equals("reachable"));
    List<JsonNode> all = StreamSupport.stream(answer.json().spliterator(), false).toList();
    return all.size() == machines
        ? all.stream().filter(well.negate()).map(JsonNode::toString).toList()
        : List.of(all.size() + " nodes");
  }

  /** Waits until each manager's stale read of the path equals the leader's. Stop writes first. */
  void awaitSameEverywhere(String path) {
    for (int host : managers()) {
      eventually("machine " + host + " itself knows what the leader knows")
          .until(() -> {
            Answer own = api(host).stale(path);
            return own.status() == 200 && own.body().equals(api(1).get(path).body());
          });
    }
  }

  /** The services' names by id, asked at a manager. */
  Map<String, String> services(int asked) {
    Map<String, String> services = new TreeMap<>();
    get(asked, "/services")
        .forEach(s -> services.put(s.path("ID").asText(), s.at("/Spec/Name").asText()));
    return services;
  }

  @Override
  public void close() {
    try {
      nodes.keepLogs(machines, Path.of("target", "fault"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      nodes.stop();
    }
  }
}
