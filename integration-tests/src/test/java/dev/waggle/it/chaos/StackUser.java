package dev.waggle.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Client;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleBuild;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;

/** Deploys the files of {@code resources/policies} as the stack {@code s}, and inspects it. */
final class StackUser implements AutoCloseable {
  private final FaultSwarm swarm;
  private int manager = 1;

  StackUser(FaultSwarm swarm) {
    this.swarm = swarm;
  }

  FaultSwarm swarm() {
    return swarm;
  }

  List<Integer> machines() {
    return swarm.machines();
  }

  private Client client() {
    return new Client(swarm.nodes().socket(manager));
  }

  String docker(String words) {
    return client().docker(words).required().strip();
  }

  String waggle(String words) {
    return waggle(manager, words);
  }

  String metrics(int host) {
    return client()
        .shell(
            "curl -fsS --noproxy '*' --unix-socket %s http://x/metrics"
                .formatted(swarm.nodes().socket(host)))
        .required();
  }

  String waggle(int host, String words) {
    WaggleBuild build = Swarms.present();
    return new Client(swarm.nodes().socket(host))
        .shell("WAGGLE_HOME=%s %s %s".formatted(build.node(), build.script(), words))
        .required();
  }

  /** Runs a shell command with {@code DOCKER_HOST} set to the machine's own engine. */
  String engine(int host, String line) {
    return new Client(swarm.hosts().engineSocket(host)).shell(line).required().strip();
  }

  Command.Answer tryDeploy(String file, String variables, boolean detach) {
    return client()
        .shell(
            "%s docker stack deploy --detach=%s --resolve-image never -c src/test/resources/policies/%s.yml s"
                .formatted(variables, detach, file));
  }

  /** Returns when the command says that the stack runs. */
  void deploy(String file, String variables) {
    tryDeploy(file, variables, false).required();
  }

  void update(int host, String options) {
    docker("node update " + options + " " + swarm.hosts().name(host));
  }

  List<String> tasks(String services, String format) {
    return docker("service ps --no-trunc --format '" + format + "' " + services)
        .lines()
        .sorted()
        .toList();
  }

  List<String> ids(String services) {
    return tasks(services, "{{.ID}}");
  }

  /** The machine of each running task. */
  List<Integer> hostsOf(String services) {
    return tasks(services, "{{.Node}} {{.CurrentState}}").stream()
        .flatMap(task ->
            machines().stream()
                .filter(host -> task.startsWith(swarm.hosts().name(host) + " Running")))
        .toList();
  }

  /** Sends a GET to the machine's port from the next machine. */
  Command.Answer get(int host, int port) {
    Hosts hosts = swarm.hosts();
    List<String> curl =
        List.of(
            "curl",
            "-fsS",
            "--noproxy",
            "*",
            "-m",
            "20",
            "http://" + hosts.address(host) + ":" + port);
    return new Command(hosts.on(host % machines().size() + 1, curl), hosts.environment()).run();
  }

  void awaitAnswer(int port, String text) {
    machines()
        .forEach(
            host -> soon(() -> assertThat(get(host, port).required().strip()).isEqualTo(text)));
  }

  void whileOff(int host, Runnable meanwhile) {
    manager = swarm.allBut(host).getFirst();
    swarm.nodes().powerOff(host);
    try {
      meanwhile.run();
    } finally {
      swarm.nodes().powerOn(host);
      swarm.awaitHealthy();
    }
  }

  /** Removes the stack, and makes all nodes active. */
  void reset() {
    docker("stack rm --detach=false s");
    machines().forEach(host -> update(host, "--availability active"));
    soon(() -> assertThat(docker("network ls")).doesNotContain("s_default"));
  }

  /** Each poll starts programs, so it polls seldom. */
  static void soon(ThrowingRunnable assertion) {
    FaultSwarm.eventually("the stack")
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(2))
        .pollInSameThread()
        .untilAsserted(assertion);
  }

  @Override
  public void close() {
    swarm.close();
  }
}
