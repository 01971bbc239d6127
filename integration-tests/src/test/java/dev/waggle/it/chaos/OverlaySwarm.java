package dev.waggle.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.it.compat.Client;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleBuild;
import dev.waggle.model.net.IpVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.awaitility.core.ThrowingRunnable;

/**
 * A manager and two workers as their user sees them, and a fourth machine outside the swarm. The
 * fourth is their client, their nameserver, and the server {@code outside.test}.
 */
final class OverlaySwarm implements AutoCloseable {
  static final int OUTSIDE = 4;
  static final List<Integer> ALL = List.of(1, 2, 3);

  /** This many requests miss one of three tasks less than once in a billion times. */
  static final int MANY = 60;

  private final FaultSwarm swarm;
  private final Hosts hosts;
  private Path socket;

  /** Creates the machines without starting nodes. Skips the test if that is not possible. */
  OverlaySwarm(Hosts hosts) throws IOException {
    Hosts.assumePossible();
    Hosts.assumeInstalled("wg", "wireguard-go", "python3");
    this.hosts = hosts;
    this.swarm = FaultSwarm.unformed(hosts);
    this.socket = swarm.nodes().socket(1);
    hosts.upWithOutside(ALL.size());
    on(
        OUTSIDE,
        "dnsmasq --conf-file=/dev/null --pid-file= --no-resolv --local=/#/ --host-record=outside.test,"
            + hosts.address(OUTSIDE));
    serve(OUTSIDE, 80);
  }

  void form() {
    form("", _ -> "");
  }

  /** Starts the nodes, with options for {@code swarm init}, and for each one's init or join. */
  void form(String ofSwarm, IntFunction<String> ofNode) {
    ALL.forEach(swarm.nodes()::launch);
    ALL.forEach(swarm.nodes()::awaitAnswer);
    docker("swarm init " + ofSwarm + " " + ofNode.apply(1));
    String token = docker("swarm join-token -q worker");
    for (int host : swarm.workers()) {
      // On a busy machine a join continues after the command returns.
      client(host)
          .docker(
              "swarm join %s --token %s %s"
                  .formatted(ofNode.apply(host), token, hosts.address(1, 2377)));
    }
    swarm.awaitHealthy();
  }

  /** Directs further commands to a manager that the test has started itself. */
  void manageBy(Path managers) {
    socket = managers;
  }

  FaultSwarm faults() {
    return swarm;
  }

  Hosts hosts() {
    return hosts;
  }

  Client client(int host) {
    return new Client(host == 1 ? socket : swarm.nodes().socket(host));
  }

  Client engine(int host) {
    return new Client(hosts.engineSocket(host));
  }

  /** Runs a docker command on the manager and asserts success. */
  String docker(String words) {
    return client(1).docker(words).required().strip();
  }

  /** Runs a shell command on a machine and asserts success. */
  String on(int host, String line) {
    return new Command(hosts.on(host, List.of("sh", "-c", line)), hosts.environment())
        .run()
        .required();
  }

  /** The id of a running container of the service on that machine; empty if there is none. */
  String container(int host, String service) {
    return engine(host)
        .docker("ps -q -f label=com.docker.swarm.service.name=" + service)
        .required()
        .lines()
        .findFirst()
        .orElse("");
  }

  int hostOf(String service) {
    return ALL.stream()
        .filter(host -> !container(host, service).isEmpty())
        .findFirst()
        .orElseThrow();
  }

  /** Runs a command in a task of the service and asserts success. */
  String in(int host, String service, String command) {
    return engine(host).docker("exec " + container(host, service) + " " + command).required();
  }

  /** Starts a server directly on the host and returns its pid. */
  String serve(int host, int port) {
    String pid =
        on(
            host,
            "IP=%s WHO='host - -' %s serve %d >/dev/null 2>&1 & echo $!"
                .formatted(IpVersion.of(hosts.address(host)).orElseThrow(), hosts.traffic(), port));
    soon(() -> ask(port, List.of(host)));
    return pid.strip();
  }

  /** Creates a service whose tasks answer on port 80. */
  void create(String name, String options) {
    create(name, options, (hosts.haveEngines() ? "traffic" : hosts.traffic()) + " serve 80");
  }

  void create(String name, String options, String command) {
    docker(
        "service create -d --no-resolve-image -e 'WHO={{.Service.Name}} {{.Node.Hostname}} {{.Task.ID}}' --name %s %s traffic %s"
            .formatted(name, options, command));
  }

  void deploy(String stack) {
    docker(
        "stack deploy --resolve-image never -c src/test/resources/overlay/"
            + stack
            + ".yml "
            + stack);
  }

  /** Waits until exactly {@code count} tasks run and are desired to; returns their ids. */
  List<String> awaitTasks(String service, int count) {
    List<String> ids = new ArrayList<>();
    soon(() -> {
      String all =
          docker(
              "service ps --no-trunc --format '{{.ID}} {{.DesiredState}} {{.CurrentState}} {{.Error}}' "
                  + service);
      List<String> running = all.lines().filter(task -> task.contains("Running")).toList();
      assertThat(running).as(all).hasSize(count).allMatch(task -> task.contains("Running Running"));
      running.forEach(task -> ids.add(task.substring(0, task.indexOf(' '))));
    });
    return ids;
  }

  /** Waits until each machine routes the port to all tasks of the service, and to no other. */
  List<String> awaitServing(String service, int count, int port) {
    soon(() -> {
      List<String> tasks = awaitTasks(service, count);
      for (int host : ALL) {
        assertThat(ask(port, List.of(host))).map(Reply::task).hasSameElementsAs(tasks);
      }
    });
    return awaitTasks(service, count);
  }

  /** Sends requests to these machines from outside and asserts that none is lost. */
  List<Reply> ask(int port, List<Integer> machines) {
    return Reply.answered(tryFrom(OUTSIDE, targets(port, machines)));
  }

  /** Sends requests from a task of the service and asserts that none is lost. */
  List<Reply> ask(int host, String service, String targets) {
    return Reply.answered(in(host, service, "traffic ask " + MANY + " " + targets));
  }

  String tryFrom(int host, String targets) {
    return on(host, hosts.traffic() + " ask " + MANY + " " + targets);
  }

  String targets(int port, List<Integer> machines) {
    return machines.stream()
        .map(host -> hosts.address(host, port))
        .collect(Collectors.joining(" "));
  }

  /** Sends requests from outside before, during and after the event; returns the client's log. */
  String underLoad(int port, List<Integer> machines, Runnable event) {
    try (Background load =
        new Background(hosts, OUTSIDE, hosts.traffic() + " load 0.05 " + targets(port, machines))) {
      load.awaitMoreLines(MANY);
      event.run();
      load.awaitMoreLines(MANY);
      return load.end();
    }
  }

  /** Replaces every task of the service, and returns when the new ones serve. */
  void update(String service, int count, int port, String options) {
    List<String> old = awaitTasks(service, count);
    docker("service update -d --force --no-resolve-image " + options + " " + service);
    soon(() -> assertThat(awaitTasks(service, count)).doesNotContainAnyElementsOf(old));
    awaitServing(service, count, port);
  }

  /** Searches the packets on a machine's {@code eth0} for a word. */
  Background sniff(int host, String word) {
    Background wire = new Background(hosts, host, hosts.traffic() + " sniff eth0 " + word);
    wire.awaitPrinted("listening");
    return wire;
  }

  String waggle(int host, String words) {
    WaggleBuild build = Swarms.present();
    return on(
        host,
        "cd %s && echo a-long-passphrase | WAGGLE_HOME=%s WAGGLE_DATA_DIR=w WAGGLE_ENGINE=unix://%s %s %s"
            .formatted(
                hosts.directory(host),
                build.node(),
                hosts.engineSocket(host),
                build.script(),
                words));
  }

  String status(int host) {
    return docker("node inspect -f '{{.Status.Message}}' " + hosts.name(host));
  }

  static void soon(ThrowingRunnable assertion) {
    within(Duration.ofMinutes(2), assertion);
  }

  /** Each poll starts programs, so it polls seldom. */
  static void within(Duration limit, ThrowingRunnable assertion) {
    await()
        .atMost(limit)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(700))
        .pollInSameThread()
        .untilAsserted(assertion);
  }

  @Override
  public void close() {
    swarm.close();
  }
}
