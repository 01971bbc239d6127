package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * The nodes of a swarm of the released version are replaced one after the other while clients write
 * through all managers. {@code make upgrade} builds that version and runs this. The swarm with
 * engines also has a stack, and goes back to that version at the end.
 */
@Timeout(3600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RollingUpgradeIT {
  private static final String PORTED =
      """
      {"Name":"ported","TaskTemplate":{"ContainerSpec":{"Image":"alpine",
       "Command":["busybox","httpd","-f","-p","8080","-h","/etc"]}},
       "Mode":{"Replicated":{"Replicas":2}},"EndpointSpec":{"Ports":[{"TargetPort":8080}]}}\
      """;

  /** Sends requests until stdin is closed. */
  private static final String LOAD =
      """
      while timeout 0.2 cat; [ $? = 124 ]; do for to in %s; do
        timeout 20 busybox wget -qO /dev/null http://$to:30000/passwd && echo ok || echo "$to $(date)"
      done; done\
      """;

  @AutoClose private static FaultSwarm withEngines;
  @AutoClose private static ReleasedStack stack;
  private static boolean upgraded;

  /** This swarm has no stack, so it still has the state's format with which it was created. */
  @Test
  @Order(1)
  void nothing_is_lost_and_no_process_is_touched() throws IOException {
    Hosts.assumePossible();
    try (FaultSwarm swarm = FaultSwarm.ofReleased(false)) {
      upgrade(swarm, Optional.empty());
    }
  }

  @Test
  @Order(2)
  void nothing_is_lost_and_no_container_is_touched() throws IOException {
    Hosts.assumePossible();
    withEngines = FaultSwarm.ofReleased(true);
    stack = new ReleasedStack(withEngines);
    upgrade(withEngines, Optional.of(stack));
    upgraded = true;
  }

  @Test
  @Order(3)
  void the_present_command_takes_over_the_stack() {
    assumeTrue(upgraded, "needs the upgraded swarm");
    stack.checkUpgraded();
  }

  @Test
  @Order(4)
  void the_copies_lead_back_to_the_released_version() {
    assumeTrue(upgraded, "needs the upgraded swarm");
    Running running = Running.steady(withEngines);
    Downgrade.toCopies(withEngines);
    running.awaitOnly(withEngines.machines(), 1);
    stack.checkDowngraded();
    withEngines.awaitSameEverywhere("/services");
  }

  private static void upgrade(FaultSwarm swarm, Optional<ReleasedStack> deployed) {
    Running running = Running.steady(swarm);
    Map<Integer, Map<String, String>> before = running.processes(swarm.machines());
    swarm.post(1, "/services/create", PORTED);
    Running ported = Running.of(swarm, "ported", 2);
    Map<Integer, Map<String, String>> portedBefore = ported.processes(swarm.machines());
    Writers writers = Writers.start(swarm, "upgrade");
    try (writers) {
      swarm.withLongGrace(() -> {
        losingNoConnection(swarm, () -> replaceAll(swarm, writers, deployed));
        JsonNode given = swarm.get(1, "/services/ported").path("Endpoint");
        swarm.killAndRestart(swarm.machines());
        assertThat(swarm.get(1, "/services/ported").path("Endpoint")).isEqualTo(given);
        checkNetworks(swarm);
      });
      swarm.managers().forEach(host -> writers.awaitMore(host, 5));
    }
    writers.assertConsistent();
    running.awaitOnly(swarm.machines(), 1);
    running.assertUntouched(before, 1);
    ported.assertUntouched(portedBefore, 1);
  }

  /** The first machine connects to the published port of every machine all the time. */
  private static void losingNoConnection(FaultSwarm swarm, Runnable upgrade) {
    swarm.machines().forEach(host -> awaitPort(swarm, host));
    String addresses =
        swarm.machines().stream().map(swarm.hosts()::address).collect(Collectors.joining(" "));
    try (Background load = new Background(swarm.hosts(), 1, LOAD.formatted(addresses))) {
      upgrade.run();
      load.awaitMoreLines(10);
      assertThat(load.end().lines()).containsOnly("ok");
    }
  }

  /** After each machine, a manager of each version that is left leads for a while. */
  private static void replaceAll(
      FaultSwarm swarm, Writers writers, Optional<ReleasedStack> deployed) {
    for (int host : swarm.machines()) {
      if (deployed.isPresent() && swarm.workers().contains(host)) {
        // As when the last manager led at its upgrade: only the worker's copy has the new term.
        swarm.deposeLeader();
        worksUnder(swarm, writers, "next-" + host);
      }
      swarm.nodes().end(host, "TERM");
      if (deployed.isPresent()) {
        Downgrade.takeCopy(swarm, host);
      }
      swarm.nodes().install(host, Swarms.present());
      swarm.nodes().launch(host);
      swarm.nodes().awaitAnswer(host);
      swarm.awaitHealthy();
      for (boolean present : List.of(false, true)) {
        IntPredicate hasVersion = manager -> (manager <= host) == present;
        if (swarm.managers().stream().anyMatch(hasVersion::test)) {
          swarm.letLead(hasVersion);
          Instant elected = Instant.now();
          String version = present ? "present" : "released";
          worksUnder(swarm, writers, version + "-" + host);
          checkNetworks(swarm);
          deployed.ifPresent(untouched -> untouched.checkUntouched(elected));
          System.out.printf("%d upgraded: all works under a %s leader%n", host, version);
        }
      }
    }
  }

  private static void checkNetworks(FaultSwarm swarm) {
    Running.of(swarm, "ported", 2).awaitOnly(swarm.machines(), 1);
    swarm.machines().forEach(host -> awaitPort(swarm, host));
    JsonNode endpoint = swarm.get(1, "/services/ported").path("Endpoint");
    assertThat(endpoint.at("/Ports/0/PublishedPort").asInt()).isEqualTo(30_000);
    assertThat(endpoint.has("VirtualIPs")).isTrue();
  }

  /** Four answers in a row: both tasks are reached, wherever they run. */
  private static void awaitPort(FaultSwarm swarm, int host) {
    String ask =
        "for i in 1 2 3 4; do timeout 5 busybox wget -qO /dev/null http://%s:30000/passwd || exit; done"
            .formatted(swarm.hosts().address(host));
    eventually("the published port of machine " + host)
        .untilAsserted(() -> swarm.run(host, "sh", "-c", ask));
  }

  /** Every manager takes writes, and every machine starts and stops tasks. */
  private static void worksUnder(FaultSwarm swarm, Writers writers, String leader) {
    swarm.managers().forEach(host -> writers.awaitMore(host, 3));
    Running fresh = Running.of(swarm, "under-" + leader, swarm.machines().size());
    fresh.awaitOnly(swarm.machines(), 1);
    fresh.scale(0);
    fresh.awaitOnly(swarm.machines(), 1);
  }
}
