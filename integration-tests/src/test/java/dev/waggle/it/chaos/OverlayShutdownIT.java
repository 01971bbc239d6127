package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.OverlaySwarm.ALL;
import static dev.waggle.it.chaos.OverlaySwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleSwarm;
import dev.waggle.model.meta.FrozenText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stops engines and machines as systemd does, while a task is slow to stop. */
@Timeout(900)
class OverlayShutdownIT {
  private static final int PORT = 8080;

  @AutoClose private static OverlaySwarm swarm;
  private static Hosts hosts;
  private static WaggleSwarm nodes;
  @TempDir private static Path programs;

  @BeforeAll
  static void start() throws IOException {
    hosts = Swarms.hosts("ovsh", "10.51.19");
    swarm = new OverlaySwarm(hosts);
    nodes = swarm.faults().nodes();
    systemIs("running");
    nodes.beforeLaunch(
        _ -> Map.of("INVOCATION_ID", "1", "PATH", programs + ":" + System.getenv("PATH")));
    swarm.form();
  }

  private static void systemIs(String state) throws IOException {
    Path script = Files.writeString(programs.resolve("systemctl"), "#!/bin/sh\necho " + state);
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
  }

  /** Returns the process of the slow task, which ignores its stop signal. */
  private static ProcessHandle deploy(int host) {
    swarm.faults().awaitHealthy();
    swarm.create(
        "web",
        "--replicas 3 -p 8080:80 --health-cmd 'nc 127.0.0.1 80 -e true' --health-interval 3s");
    swarm.awaitServing("web", 3, PORT);
    assertThat(swarm.container(host, "web")).isNotEmpty();
    swarm.create(
        "slow",
        "--stop-grace-period 30s --constraint node.hostname==" + hosts.name(host),
        "sleep 1000");
    swarm.awaitTasks("slow", 1);
    String pid =
        swarm
            .engine(host)
            .docker("inspect -f '{{.State.Pid}}' " + swarm.container(host, "slow"))
            .required();
    return ProcessHandle.of(Long.parseLong(pid.strip())).orElseThrow();
  }

  @AfterEach
  void remove() throws IOException {
    systemIs("running");
    swarm.docker("service rm web slow");
    soon(() -> assertThat(ALL).allMatch(host -> swarm.container(host, "web").isEmpty()));
    ALL.forEach(host -> swarm.engine(host).docker("kill " + swarm.container(host, "slow")));
  }

  private static void stopEngine(int host, Runnable meanwhile) {
    Path pid = hosts.directory(host).resolve("docker.pid");
    swarm.on(host, "kill $(cat " + pid + ")");
    meanwhile.run();
    soon(() -> assertThat(pid).doesNotExist());
  }

  private static List<Reply> lostIn(String name, Runnable event) {
    List<Reply> all = swarm.underLoad(PORT, ALL, event).lines().map(Reply::of).toList();
    List<Reply> lost = all.stream().filter(Reply::lost).toList();
    System.out.printf(
        "%s: lost %d of %d, at %s%n",
        name, lost.size(), all.size(), lost.stream().map(Reply::began).sorted().toList());
    return lost;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void tasks_leave_the_load_balancers_while_their_engine_still_stops(boolean held) {
    ProcessHandle slow = deploy(3);
    if (!held) {
      hosts.releaseEngineSocket(3);
    }
    AtomicReference<Instant> noticed = new AtomicReference<>(Instant.MIN);
    Runnable notice =
        () -> {
          soon(() -> assertThat(!slow.isAlive() || swarm.status(3).contains("engine")).isTrue());
          if (slow.isAlive()) {
            soon(() -> swarm.ask(PORT, ALL));
            noticed.set(Instant.now());
          }
        };

    List<Reply> lost =
        lostIn(
            held ? "held socket" : "refusing socket",
            () -> {
              stopEngine(3, notice);
              hosts.startEngine(3);
              swarm.awaitServing("web", 3, PORT);
            });

    assertThat(lost).filteredOn(reply -> reply.began().isAfter(noticed.get())).isEmpty();
    if (held) { // else the node may be Down first
      assertThat(swarm.docker("service ps --no-trunc web")).contains(FrozenText.SHUT_DOWN.text());
    }
  }

  /** Host 1 is the only manager. */
  @ParameterizedTest
  @ValueSource(ints = {3, 1})
  void a_reboot_loses_no_request_and_replaces_tasks_before_the_machine_is_off(int host)
      throws IOException {
    deploy(host);
    systemIs("stopping");
    try {
      assertThat(
              lostIn(
                  "reboot of host " + host,
                  () -> {
                    long jvm = nodes.jvm(host);
                    swarm.on(host, "kill " + jvm);
                    soon(() -> assertThat(ProcessHandle.of(jvm)).isEmpty());
                    stopEngine(host, () -> {});
                  }))
          .isEmpty();
      assertThat(swarm.ask(PORT, ALL).stream().map(Reply::task).distinct()).hasSize(3);
      assertThat(nodes.log(host)).content().contains("the tasks are handed over");
    } finally {
      nodes.powerOff(host);
      hosts.wipe(host);
      nodes.powerOn(host);
      swarm.faults().awaitHealthy();
    }
    swarm.awaitTasks("slow", 1);
    swarm.awaitServing("web", 3, PORT);
    assertThat(swarm.docker("service ps web slow")).doesNotContain("Failed");
  }

  @Test
  void a_restart_of_the_unit_moves_nothing() {
    deploy(2);
    List<String> before = swarm.awaitTasks("web", 3);

    nodes.end(2, "TERM");
    assertThat(swarm.status(2)).contains("its tasks run on");
    nodes.launch(2);
    swarm.faults().awaitHealthy();

    assertThat(swarm.awaitServing("web", 3, PORT)).hasSameElementsAs(before);
  }
}
