package dev.waggle.it.clients;

import static dev.waggle.it.clients.DockerCommand.FILES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.it.compat.Client;
import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarm;
import dev.waggle.it.compat.Swarms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests docker-java, docker-py and every docker CLI on the PATH. The CLIs take turns to deploy. */
@Timeout(600)
class ClientsIT {
  private static final String DEPLOY = "stack deploy --resolve-image never wiki ";
  private static final String BOTH_FILES = "-c wiki.yml -c search.yml";

  private static Swarm swarm;
  private static List<DockerCommand> commands;
  private static DockerCommand docker;

  @BeforeAll
  static void start() throws IOException {
    Hosts.assumePossible();
    swarm = Swarms.ofWaggle(Swarms.hosts("clnt", "10.41.0"));
    swarm.start(1);
    commands = DockerCommand.installed(swarm.socket(1));
    docker = commands.getFirst();
    docker.run("swarm init --dispatcher-heartbeat 15s");
  }

  @AfterEach
  void remove_the_stack() {
    docker.run("stack rm wiki");
    soon(() -> assertThat(docker.run("ps -aq -f name=wiki")).isEmpty());
  }

  @AfterAll
  static void stop() throws IOException {
    if (swarm != null) {
      try {
        swarm.keepLogs(1, Path.of("target/clients"));
      } finally {
        swarm.stop();
      }
    }
  }

  @Test
  void docker_java_runs_a_service() throws IOException {
    try (DockerJavaUse use = new DockerJavaUse(swarm.socket(1))) {
      use.readTheSwarm();
      use.create();
      use.update();
      use.remove();
    }
  }

  @Test
  void docker_py_runs_a_service() {
    Client client = docker.client();
    assumeTrue(client.shell("/usr/bin/python3 -c 'import docker'").ok(), "needs python3-docker");
    client.shell("/usr/bin/python3 " + FILES.resolve("normal_use.py")).required();
  }

  @Test
  void every_docker_command_runs_a_service() {
    for (DockerCommand command : commands) {
      System.out.println("with " + command.run("--version").getFirst());
      assertThat(command.run("node ls --format {{.ManagerStatus}}")).containsExactly("Leader");
      assertThat(command.run("info -f {{.Swarm.LocalNodeState}}")).containsExactly("active");
      assertThat(
              command.run(
                  "service create --name cli --no-resolve-image --update-monitor 1ms"
                      + " --stop-signal KILL busybox sh -c 'echo hello; exec sleep 3600'"))
          .anyMatch(line -> line.contains("converged"));
      soon(() -> assertThat(command.run("service logs --raw cli")).containsExactly("hello"));
      String task = command.run("service ps -q --no-trunc cli").getFirst();
      assertThat(command.run("exec cli.1." + task + " echo inside")).containsExactly("inside");
      command.run("service rm cli");
    }
  }

  @Test
  void an_unchanged_stack_keeps_its_tasks_also_after_a_forced_update() {
    docker.run(DEPLOY + BOTH_FILES);
    awaitStates("Running", "Running");
    assertTenDeploysChangeNothing();

    docker.run("service update -d --force wiki_web");
    awaitStates("Running", "Running", "Shutdown");
    awaitUpdated();
    assertTenDeploysChangeNothing();
  }

  @Test
  void a_stack_saved_on_windows_is_listed_changed_and_pruned(@TempDir Path dir) throws IOException {
    Path file = dir.resolve("wiki.yml");
    Files.writeString(
        file, "\uFEFF" + Files.readString(FILES.resolve("wiki.yml")).replace("\n", "\r\n"));
    Files.copy(FILES.resolve("word.txt"), dir.resolve("word.txt"));
    docker.run(DEPLOY + "-c " + file + " -c search.yml");
    awaitStates("Running", "Running");
    awaitEdition("first");
    for (DockerCommand command : commands) {
      assertThat(command.run("stack ls --format {{.Name}}:{{.Services}}")).containsOnly("wiki:2");
      assertThat(command.run("stack services wiki --format {{.Name}}:{{.Replicas}}"))
          .containsExactly("wiki_search:1/1", "wiki_web:1/1");
    }

    for (String ingress :
        List.of("ingress", docker.run("network ls -q -f name=ingress").getFirst())) {
      assertThat(docker.run("ps --format {{.Names}} -f network=" + ingress))
          .anyMatch(name -> name.startsWith("wiki_web.1."));
    }

    List<String> search = docker.run("service ps -q wiki_search");
    docker.runWith("EDITION=second", DEPLOY + "-c " + file);
    awaitEdition("second");
    assertThat(docker.run("service ps -q wiki_search")).isEqualTo(search);

    awaitUpdated();
    docker.runWith("EDITION=second", DEPLOY + "--prune -c " + file);
    assertThat(docker.run("stack services wiki --format {{.Name}}")).containsExactly("wiki_web");
    awaitStates("Running", "Shutdown");
  }

  /** Subnet, ports and names are asked for again while the last tasks still start, run or stop. */
  @Test
  void a_stack_is_removed_and_deployed_at_once_forty_times() {
    docker.run(DEPLOY + BOTH_FILES);
    awaitEdition("first");
    for (int round = 1; round <= 40; round++) {
      inTurn(round).run("stack rm wiki");
      inTurn(round).runWith("EDITION=" + round, DEPLOY + BOTH_FILES);
      if (round % 20 == 0) {
        awaitEdition(String.valueOf(round));
      }
    }
    awaitStates("Running", "Running");

    remove_the_stack();
    for (String kind : List.of("service", "network", "secret", "config")) {
      soon(() -> assertThat(docker.run(kind + " ls")).noneMatch(line -> line.contains("wiki")));
    }
    soon(() -> assertThat(onHost("ip", "route", "show", "table", "all")).doesNotContain("10.77."));
  }

  private static void assertTenDeploysChangeNothing() {
    String tasks = "stack ps wiki --format {{.ID}}:{{.DesiredState}}";
    String ports = "service inspect wiki_web -f '{{range .Endpoint.Ports}}{{println .}}{{end}}'";
    List<String> tasksBefore = docker.run(tasks);
    List<String> portsBefore = docker.run(ports);
    for (int round = 0; round < 10; round++) {
      inTurn(round).run(DEPLOY + BOTH_FILES);
    }
    assertThat(docker.run(tasks)).hasSameElementsAs(tasksBefore);
    assertThat(docker.run(ports)).hasSameElementsAs(portsBefore);
  }

  private static DockerCommand inTurn(int round) {
    return commands.get(round % commands.size());
  }

  private static void awaitStates(String... states) {
    soon(() -> {
      List<String> tasks =
          docker.run("stack ps wiki --no-trunc --format '{{.CurrentState}} {{.Error}}'");
      assertThat(tasks)
          .as("%s", tasks)
          .map(line -> line.split(" ")[0])
          .containsExactlyInAnyOrder(states);
    });
  }

  /** Completing an update changes the version, so a concurrent deploy would be out of sequence. */
  private static void awaitUpdated() {
    soon(() ->
        assertThat(docker.run("service inspect wiki_web -f {{.UpdateStatus.State}}"))
            .containsExactly("completed"));
  }

  private static void awaitEdition(String edition) {
    String url = "http://" + swarm.hosts().address(1) + ":8080";
    soon(() ->
        assertThat(onHost("timeout", "3", "busybox", "wget", "-Y", "off", "-qO-", url))
            .isEqualTo(edition + " honey honey\n"));
  }

  private static String onHost(String... line) {
    Hosts hosts = swarm.hosts();
    return new Command(hosts.on(1, List.of(line)), hosts.environment()).run().required();
  }

  static void soon(ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofMinutes(2))
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500))
        .pollInSameThread()
        .untilAsserted(assertion);
  }
}
