package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleSwarm;
import dev.waggle.model.meta.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Nodes that are too old for this version meet it. {@code make upgrade RELEASED=e96d416
 * TEST=OldPeerIT} builds 0.5 and runs this.
 */
@Timeout(1800)
class OldPeerIT {
  private static final int MANAGER = 1;
  private static final int MEMBER = 2;
  private static final int EARLY = 3;
  private static final int JOINER = 4;

  /** Longer than the default grace, after which a silent node is Down. */
  private static final Duration BEYOND_GRACE = Duration.ofSeconds(45);

  @Test
  void each_gets_one_line_and_keeps_its_containers() throws IOException {
    Hosts.assumePossible();
    WaggleSwarm nodes = new WaggleSwarm(Swarms.hosts("oldp", "10.55.199"), Swarms.released());
    try (FaultSwarm swarm = FaultSwarm.of(nodes, 1, 3)) {
      String left = swarm.nodesAt(MANAGER).get(JOINER).path("ID").asText();
      swarm.post(JOINER, "/swarm/leave", "");
      swarm.delete(MANAGER, "/nodes/" + left + "?force=true");
      Running running = Running.of(swarm, "steady", 6);
      List<Integer> members = List.of(MANAGER, MEMBER, EARLY);
      Map<Integer, Map<String, String>> before = running.processes(members);
      assertThat(before.get(MEMBER)).isNotEmpty();

      upgrade(swarm, EARLY);
      awaitStatus(swarm, EARLY, "ready", Release.tooOld("the leader"));

      upgrade(swarm, MANAGER);
      awaitRefused(swarm, MEMBER);
      swarm.join(JOINER, MANAGER);
      awaitRefused(swarm, JOINER);
      eventually("no session, and no Down")
          .during(BEYOND_GRACE)
          .until(() -> swarm.stateOf(MEMBER, MANAGER).equals("unknown"));
      running.assertUntouched(before, MANAGER);

      upgrade(swarm, MEMBER);
      awaitStatus(swarm, MEMBER, "ready", "");
      running.awaitOnly(members, MANAGER);
      running.assertUntouched(before, MANAGER);
    }
  }

  private static void upgrade(FaultSwarm swarm, int host) {
    swarm.nodes().end(host, "TERM");
    swarm.nodes().install(host, Swarms.present());
    swarm.nodes().launch(host);
    swarm.nodes().awaitAnswer(host);
  }

  private static void awaitRefused(FaultSwarm swarm, int host) {
    String line = Release.tooOld(swarm.hosts().name(host));
    awaitStatus(swarm, host, "unknown", line);
    eventually("the line in the node's own log")
        .untilAsserted(() ->
            assertThat(
                    Files.readString(swarm.nodes().dataDirectory(host).resolve("log/server.0.log")))
                .contains(line));
  }

  private static void awaitStatus(FaultSwarm swarm, int host, String state, String message) {
    eventually("the status of machine " + host)
        .untilAsserted(() -> {
          JsonNode status = swarm.nodesAt(MANAGER).get(host).path("Status");
          assertThat(status.path("State").asText()).isEqualTo(state);
          assertThat(status.path("Message").asText()).contains(message);
        });
  }
}
