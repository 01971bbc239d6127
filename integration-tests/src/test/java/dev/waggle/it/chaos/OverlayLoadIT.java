package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.OverlaySwarm.ALL;
import static dev.waggle.it.chaos.OverlaySwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleSwarm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends continuous requests to a service on three machines during changes and faults. */
@Timeout(1500)
class OverlayLoadIT {
  private static final int PORT = 8080;
  private static final Duration LEADERLESS =
      Duration.parse(System.getProperty("waggle.leaderless", "PT10M"));
  private static final List<Integer> SURVIVORS = List.of(1, 2);

  @AutoClose private static OverlaySwarm swarm;
  private static Hosts hosts;
  private static WaggleSwarm nodes;

  @BeforeAll
  static void start() throws IOException {
    hosts = Swarms.hosts("ovll", "10.51.1");
    swarm = new OverlaySwarm(hosts);
    nodes = swarm.faults().nodes();
    swarm.form();
    swarm.docker("network create -d overlay --attachable app");
  }

  @BeforeEach
  void a_task_on_each_machine() {
    swarm.faults().awaitHealthy();
    swarm.create(
        "web",
        "--replicas 3 --network app -p 8080:80 --health-cmd 'nc 127.0.0.1 80 -e true' --health-interval 3s");
    swarm.awaitServing("web", 3, PORT);
    assertThat(ALL).noneMatch(host -> swarm.container(host, "web").isEmpty());
  }

  @AfterEach
  void remove_it() {
    swarm.docker("service rm web");
    soon(() -> assertThat(ALL).allMatch(host -> swarm.container(host, "web").isEmpty()));
  }

  /** Sends requests to every published port, and by name from a container, during the event. */
  private static void nothingIsLost(Runnable event) {
    String run =
        "docker -H unix://"
            + nodes.socket(2)
            + " create -i --rm --network app traffic traffic load 0.1 web:80";
    String container = swarm.on(2, run).strip();
    try (Background inside =
        new Background(
            hosts, 2, "docker -H unix://" + hosts.engineSocket(2) + " start -i " + container)) {
      inside.awaitMoreLines(10);
      Reply.answered(swarm.underLoad(PORT, ALL, event));
      Reply.answered(inside.end());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop-first", "start-first"})
  void an_update_loses_no_request(String order) {
    nothingIsLost(() -> swarm.update("web", 3, PORT, "--update-order " + order));
  }

  @Test
  void scaling_loses_no_request() {
    nothingIsLost(() -> List.of(6, 1, 3).forEach(OverlayLoadIT::scale));
  }

  private static void scale(int replicas) {
    soon(() ->
        swarm.docker("service scale -d web=" + replicas)); // the manager may just have started
    swarm.awaitServing("web", replicas, PORT);
  }

  @Test
  void a_drain_loses_no_request_not_even_at_the_drained_machine() {
    try {
      nothingIsLost(() -> {
        swarm.docker("node update --availability drain " + hosts.name(3));
        soon(() -> assertThat(swarm.container(3, "web")).isEmpty());
        swarm.awaitServing("web", 3, PORT);
      });
    } finally {
      swarm.docker("node update --availability active " + hosts.name(3));
    }
  }

  @ParameterizedTest
  @CsvSource({"1,TERM", "2,TERM", "2,KILL"})
  void the_restart_of_a_node_loses_no_request(int host, String signal) {
    swarm
        .faults()
        .withLongGrace(() ->
            nothingIsLost(() -> {
              restart(host, signal);
              swarm.faults().awaitHealthy();
              scale(4); // shows that the new process has taken the rules over
            }));
  }

  private static void restart(int host, String signal) {
    nodes.end(host, signal);
    nodes.launch(host);
    nodes.awaitAnswer(host);
  }

  @Test
  void a_power_cut_loses_only_requests_to_that_machine_and_after_its_boot_it_serves_again() {
    AtomicReference<Instant> replaced = new AtomicReference<>();
    try {
      List<Reply> lost =
          swarm
              .underLoad(
                  PORT,
                  SURVIVORS,
                  () -> {
                    nodes.powerOff(3);
                    soon(() ->
                        assertThat(
                                swarm
                                    .docker(
                                        "service ps -f desired-state=running --format '{{.Node}} {{.CurrentState}}' web")
                                    .lines())
                            .hasSize(3)
                            .allMatch(
                                task -> task.contains("Running") && !task.contains(hosts.name(3))));
                    replaced.set(Instant.now());
                  })
              .lines()
              .map(Reply::of)
              .filter(Reply::lost)
              .toList();
      assertThat(lost).isNotEmpty().map(Reply::node).isSubsetOf("", hosts.name(3));
      assertThat(lost).filteredOn(reply -> reply.began().isAfter(replaced.get())).isEmpty();
    } finally {
      boot(3);
    }
    servesAgain(3);
  }

  private static void boot(int host) {
    hosts.wipe(host);
    nodes.powerOn(host);
  }

  private static void servesAgain(int host) {
    swarm.faults().awaitHealthy();
    swarm.awaitServing("web", 3, PORT);
    scale(4);
    List<String> tasks = swarm.awaitTasks("web", 4);
    soon(() ->
        assertThat(swarm.ask(host, "web", "web:80")).map(Reply::task).hasSameElementsAs(tasks));
    swarm.ask(host, "web", "outside.test:80");
  }

  @Test
  void a_machine_serves_again_after_its_engine_was_restarted_and_pruned() {
    Path pid = hosts.directory(3).resolve("docker.pid");
    swarm.on(3, "kill $(cat " + pid + ")");
    soon(() -> assertThat(pid).doesNotExist());
    hosts.startEngine(3);
    swarm.engine(3).docker("network prune -f").required();
    servesAgain(3);
  }

  @Test
  void without_a_leader_names_and_ports_go_on_and_the_dead_leave_the_balancing() {
    swarm.docker("node update --role manager " + hosts.name(3));
    soon(() -> assertThat(swarm.docker("node ls")).contains("Reachable"));
    nodes.end(3, "KILL"); // one of two managers cannot lead
    try {
      soon(() -> assertThat(swarm.client(1).docker("node ls").ok()).isFalse());
      nothingIsLost(() -> {
        restart(2, "KILL");
        await().pollDelay(LEADERLESS).forever().until(() -> true);
      });

      nodes.powerOff(3);
      soon(() ->
          assertThat(swarm.ask(PORT, SURVIVORS))
              .map(Reply::node)
              .containsOnly(hosts.name(1), hosts.name(2)));
      swarm.ask(1, "web", "web:80 tasks.web:80");

      swarm.engine(2).docker("kill " + swarm.container(2, "web")).required();
      soon(() ->
          assertThat(swarm.ask(PORT, List.of(2))).map(Reply::node).containsOnly(hosts.name(1)));
    } finally {
      nodes.powerOff(3);
      boot(3);
      soon(() -> swarm.docker("node update --role worker " + hosts.name(3)));
      soon(() -> assertThat(swarm.docker("node ls")).doesNotContainIgnoringCase("reachable"));
    }
    swarm.awaitServing("web", 3, PORT);
  }
}
