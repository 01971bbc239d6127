package dev.waggle.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Client;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleSwarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;

/**
 * A manager on a test host, a {@link Guest} with firewalld as its worker, and a client outside. The
 * global service {@code web} publishes two ports.
 */
final class GuestSwarm implements AutoCloseable {
  static final String NETWORK = "10.77.0";
  static final String WORKER = "guest";
  static final int MANAGER = 1;
  static final int OPEN = 8080;

  /** The port that the firewall example in the docs closes. */
  static final int CLOSED = 5432;

  private static final int OUTSIDE = 2;

  private final Hosts hosts = Swarms.hosts("dv", NETWORK);
  private final WaggleSwarm nodes = Swarms.ofWaggle(hosts);
  private final Guest guest;

  GuestSwarm() throws IOException {
    guest = new Guest(hosts);
  }

  void form(String deb) throws IOException {
    hosts.upWithOutside(1);
    nodes.launch(MANAGER);
    guest.boot(deb);
    nodes.awaitAnswer(MANAGER);
    docker("swarm init --dispatcher-heartbeat 60s");
    guest.run(
        "systemctl enable --now firewalld; SWARM=%s.0/24\n%s\nsystemctl restart docker"
            .formatted(NETWORK, documented("operation/operating.md", "from=\"family=ipv4")));
    guest.load(hosts.engineSocket(MANAGER), "traffic");
    guest.run(
        """
        printf 'WAGGLE_%%s\\n' HOSTNAME=%s ADVERTISE=%s JOIN=%s@%s >>/etc/default/waggle
        systemctl enable --now waggle
        """
            .formatted(
                WORKER,
                hosts.address(Guest.HOST),
                docker("swarm join-token -q worker"),
                hosts.address(MANAGER, 2377)));
    docker("network create -d overlay shop");
    serve("web", "--mode global --network shop -p %d:80 -p %d:80".formatted(OPEN, CLOSED));
    awaitServing();
  }

  Guest guest() {
    return guest;
  }

  String docker(String words) {
    return new Client(nodes.socket(MANAGER)).docker(words).required().strip();
  }

  /** A health check is costly in the emulator, so it runs only while the task starts. */
  private void serve(String name, String options) {
    create(
        name,
        options
            + " --health-cmd 'netstat -ltn | grep -q :80' --health-interval 1h"
            + " --health-start-period 10m --health-start-interval 3s",
        "traffic serve 80");
  }

  private void create(String name, String options, String command) {
    docker(
        "service create -d --no-resolve-image -e 'WHO=%1$s {{.Node.Hostname}} {{.Task.ID}}' --name %1$s %2$s traffic %3$s"
            .formatted(name, options, command));
  }

  /**
   * Starts a single replica on the guest that is free to move. Only {@code --init} lets SIGTERM end
   * it.
   */
  void sleepOnGuest(String name, String options) {
    docker("node update --availability pause " + hosts.name(MANAGER));
    try {
      create(name, "--label scene " + options, "sleep 9999");
      soon(() -> assertThat(runningOn(name)).containsExactly(WORKER));
    } finally {
      docker("node update --availability active " + hosts.name(MANAGER));
    }
  }

  void removeSleepers() {
    docker("service ls -q -f label=scene | xargs -r docker service rm");
    guest.attempt("docker ps -q -f name=slow | xargs -r docker kill");
  }

  List<String> runningOn(String service) {
    return docker("service ps --format '{{.Node}} {{.CurrentState}}' " + service)
        .lines()
        .filter(task -> task.contains(" Running"))
        .map(task -> task.substring(0, task.indexOf(' ')))
        .toList();
  }

  String managerName() {
    return hosts.name(MANAGER);
  }

  /** Waits until both machines forward the open port to both tasks. */
  void awaitServing() {
    soon(() -> assertServedBy(managerName(), WORKER));
  }

  void assertServedBy(String... names) {
    for (int host : List.of(MANAGER, Guest.HOST)) {
      assertThat(Reply.answered(ask(host, OPEN))).map(Reply::node).containsOnly(names);
    }
  }

  /** Sends requests from the outside client. Stops at the first lost request. */
  String ask(int host, int port) {
    List<String> line = List.of(hosts.traffic().toString(), "ask", "20", hosts.address(host, port));
    return new Command(hosts.on(OUTSIDE, line), hosts.environment()).run().required();
  }

  /** Sends requests on new and kept-alive connections until the result is closed. */
  Background load(int host, int port) {
    Background load =
        new Background(hosts, OUTSIDE, hosts.traffic() + " load 0.5 " + hosts.address(host, port));
    load.awaitMoreLines(3);
    return load;
  }

  void keepEvidence(String scene) throws IOException {
    Path to = Path.of("target/fault/RealHostIT", scene);
    guest.keepEvidence(to);
    nodes.keepLogs(OUTSIDE, to);
    System.out.println("the journal, the rules and the requests are in " + to.toAbsolutePath());
  }

  /** The lines of a page from these words to the next empty line. */
  static String documented(String name, String first) throws IOException {
    String page = Files.readString(Guest.ROOT.resolve("docs").resolve(name));
    int start = page.indexOf(first);
    return page.substring(start, page.indexOf("\n\n", start));
  }

  static void soon(ThrowingRunnable assertion) {
    OverlaySwarm.within(Duration.ofMinutes(6), assertion);
  }

  @Override
  public void close() {
    try {
      guest.close();
    } finally {
      nodes.stop();
    }
  }
}
