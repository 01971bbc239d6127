package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The nodes of a swarm of the released version are replaced one after the other while clients write
 * through all managers. {@code make upgrade} builds that version and runs this. From 0.3 and newer,
 * the swarm with engines also has a stack, and goes back to that version at the end.
 */
@Timeout(3600)
class RollingUpgradeIT {
  /** Version 1c6774b has no networks: it accepts this service, but does not run its tasks. */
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

  private final boolean fromFirst = Swarms.releasedCommit().startsWith("1c6774b");
  private final boolean hadConsole = !fromFirst && !Swarms.releasedCommit().startsWith("3bd6566");
  private final boolean hadStacks = hadConsole && !Swarms.releasedCommit().startsWith("268f6a9");
  private final Set<Integer> replaced = new TreeSet<>();
  private Optional<ReleasedStack> stack = Optional.empty();

  @Test
  void nothing_is_lost_and_no_process_is_touched() throws IOException {
    upgrade(false);
  }

  @Test
  void nothing_is_lost_and_no_container_is_touched() throws IOException {
    upgrade(true);
  }

  private void upgrade(boolean engines) throws IOException {
    Hosts.assumePossible();
    try (FaultSwarm swarm = FaultSwarm.ofReleased(engines)) {
      Running running = Running.steady(swarm);
      Map<Integer, Map<String, String>> before = running.processes(swarm.machines());
      swarm.post(1, "/services/create", PORTED);
      Optional<Running> ported =
          fromFirst ? Optional.empty() : Optional.of(Running.of(swarm, "ported", 2));
      Map<Integer, Map<String, String>> portedBefore =
          ported.map(tasks -> tasks.processes(swarm.machines())).orElse(Map.of());
      if (engines && hadStacks) {
        stack = Optional.of(new ReleasedStack(swarm));
      }
      Writers writers = Writers.start(swarm, "upgrade");
      try (writers) {
        swarm.withLongGrace(() -> {
          losingNoConnection(swarm, () -> replaceAll(swarm, writers));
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
      ported.ifPresent(tasks -> tasks.assertUntouched(portedBefore, 1));
      if (stack.isPresent()) {
        stack.get().checkUpgraded();
        Downgrade.toCopies(swarm);
        running.awaitOnly(swarm.machines(), 1);
        stack.get().checkDowngraded();
        swarm.awaitSameEverywhere("/services");
      }
    } finally {
      stack.ifPresent(ReleasedStack::close);
    }
  }

  /** The first machine connects to the published port of every machine all the time. */
  private void losingNoConnection(FaultSwarm swarm, Runnable upgrade) {
    if (fromFirst) {
      upgrade.run();
      return;
    }
    swarm.machines().forEach(host -> awaitPort(swarm, host));
    String addresses =
        swarm.machines().stream().map(swarm.hosts()::address).collect(Collectors.joining(" "));
    try (Background load = new Background(swarm.hosts(), 1, LOAD.formatted(addresses))) {
      upgrade.run();
      load.awaitMoreLines(10);
      assertThat(load.end().lines()).containsOnly("ok");
    }
  }

  private void replaceAll(FaultSwarm swarm, Writers writers) {
    for (int host : swarm.machines()) {
      if (stack.isPresent() && swarm.workers().contains(host)) {
        // As when the last manager led at its upgrade: only the worker's copy has the new term.
        swarm.deposeLeader();
        worksUnder(swarm, writers, "next-" + host);
      }
      swarm.nodes().end(host, "TERM");
      if (stack.isPresent()) {
        Downgrade.takeCopy(swarm, host);
      }
      if (fromFirst) {
        // That version's gate forwards the 408 of a paused leader as a refusal.
        writers.tolerateTimeouts(host);
      }
      swarm.nodes().install(host, Swarms.present());
      swarm.nodes().launch(host);
      swarm.nodes().awaitAnswer(host);
      swarm.awaitHealthy();
      replaced.add(host);
      for (boolean present : List.of(false, true)) {
        if (swarm.managers().stream().anyMatch(manager -> replaced.contains(manager) == present)) {
          swarm.letLead(leader -> replaced.contains(leader) == present);
          Instant elected = Instant.now();
          worksUnder(swarm, writers, (present ? "present-" : "released-") + host);
          checkNetworks(swarm);
          checkConsole(swarm);
          stack.ifPresent(deployed -> deployed.checkUntouched(elected));
        }
      }
    }
  }

  /** A stored sign-in link would stop managers that predate the console, which are still needed. */
  private void checkConsole(FaultSwarm swarm) {
    boolean stored = hadConsole || replaced.containsAll(swarm.managers());
    for (int host : swarm.managers()) {
      if (hadConsole || replaced.contains(host)) {
        eventually("a link of machine " + host)
            .until(() ->
                swarm.post(host, Paths.CONSOLE_LINKS, "{}").json().path("Local").asBoolean()
                    != stored);
      }
    }
  }

  /** From 1c6774b, networks start once all managers are upgraded, even with an old worker. */
  private void checkNetworks(FaultSwarm swarm) {
    boolean begun = !fromFirst || replaced.containsAll(swarm.managers());
    if (begun) {
      Collection<Integer> withNetworks = fromFirst ? replaced : swarm.machines();
      Running.of(swarm, "ported", 2).awaitOnly(withNetworks, 1);
      withNetworks.forEach(host -> awaitPort(swarm, host));
    }
    JsonNode endpoint = swarm.get(1, "/services/ported").path("Endpoint");
    assertThat(endpoint.at("/Ports/0/PublishedPort").asInt()).isEqualTo(begun ? 30_000 : 0);
    assertThat(endpoint.has("VirtualIPs")).isEqualTo(begun);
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
