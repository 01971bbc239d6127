package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.StackUser.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import dev.waggle.it.compat.WaggleSwarm;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A search beside nodes of 0.5, which keep no logs. {@code make upgrade} builds that version. */
@Timeout(1800)
class KeptLogsUpgradeIT {
  private static final int OLD = 1;
  private static final int NEW = 3;
  private static final String STOPS = "web --show-node --grep stops";

  @Test
  void a_node_of_0_5_gives_the_lines_of_its_containers_and_keeps_them_once_upgraded()
      throws IOException {
    Hosts.assumePossible();
    WaggleSwarm nodes = new WaggleSwarm(Swarms.hosts("klgu", "10.55.126"), Swarms.released());
    nodes.install(NEW, Swarms.present());
    try (FaultSwarm swarm = FaultSwarm.of(nodes, 3, 0)) {
      swarm.withLongGrace(() -> upgrade(swarm));
    }
  }

  private static void upgrade(FaultSwarm swarm) {
    LoggingShop atOld = new LoggingShop(swarm, OLD, "shop");
    LoggingShop atNew = atOld.at(NEW);
    swarm.letLead(leader -> leader != NEW);
    atOld.deploy(Swarms.released(), "RELEASE=1");
    atOld.awaitServing(1, 3);
    atOld.deploy(Swarms.released(), "RELEASE=2");

    assertThat(atOld.logs("--since 1h")).anyMatch(line -> line.endsWith("order 1234"));
    assertThat(atOld.run(1, "waggle stack logs --stack shop " + STOPS))
        .containsIgnoringCase("upgrade");
    assertThat(atNew.logs("--since 1h")).anyMatch(line -> line.endsWith("order 1234"));

    swarm.letLead(leader -> leader == NEW);
    for (LoggingShop shop : List.of(atOld, atNew)) {
      soon(() -> assertThat(shop.logs(STOPS)).hasSize(3));
      assertThat(shop.logs("--grep 'order 1234' -A 1")).hasSize(2);
      assertThat(shop.warnings(STOPS)).contains("klgu1", "klgu2").doesNotContain("klgu3");
    }

    atNew.run("docker node demote klgu2");
    soon(() -> assertThat(swarm.nodesAt(NEW).get(2).has("ManagerStatus")).isFalse());
    soon(() -> assertThat(atNew.logs(STOPS)).as("with a worker of 0.5").hasSize(3));
    assertThat(atNew.warnings(STOPS)).contains("klgu2");

    for (int host : List.of(2, OLD)) {
      swarm.nodes().end(host, "TERM");
      swarm.nodes().install(host, Swarms.present());
      swarm.nodes().launch(host);
      swarm.nodes().awaitAnswer(host);
      soon(() -> assertThat(atNew.keptOn(host)).containsPattern("release 1 of replica . stops"));
    }
    atNew.prune();
    soon(() -> assertThat(atOld.logs(STOPS)).hasSize(3));
    soon(() -> assertThat(atOld.warnings(STOPS)).isEmpty());
  }
}
