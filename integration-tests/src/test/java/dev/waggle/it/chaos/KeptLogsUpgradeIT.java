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

/** The logs that the released version has kept. {@code make upgrade} builds that version. */
@Timeout(1800)
class KeptLogsUpgradeIT {
  private static final int OLD = 1;
  private static final int NEW = 3;
  private static final String STOPS = "web --show-node --grep stops";

  @Test
  void a_search_finds_all_lines_whichever_version_keeps_them_leads_or_is_asked()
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
    for (int host : swarm.machines()) {
      soon(() -> assertThat(atOld.keptOn(host)).containsPattern("release 1 of replica . stops"));
    }
    atOld.prune();
    List.of(atOld, atNew).forEach(shop -> awaitStops(shop, 3));

    swarm.letLead(leader -> leader == NEW);
    List.of(atOld, atNew).forEach(shop -> awaitStops(shop, 3));

    atNew.run("docker node demote klgu2");
    soon(() -> assertThat(swarm.nodesAt(NEW).get(2).has("ManagerStatus")).isFalse());
    awaitStops(atNew, 3);

    for (int host : List.of(2, OLD)) {
      swarm.nodes().end(host, "TERM");
      swarm.nodes().install(host, Swarms.present());
      swarm.nodes().launch(host);
      swarm.nodes().awaitAnswer(host);
      awaitStops(atNew, 3);
    }
    atOld.deploy("RELEASE=3");
    awaitStops(atOld, 6);
  }

  /** Each replica prints one such line for each release that has ended. */
  private static void awaitStops(LoggingShop shop, int lines) {
    soon(() -> {
      assertThat(shop.logs(STOPS)).hasSize(lines);
      assertThat(shop.warnings(STOPS)).isEmpty();
      assertThat(shop.logs("--grep 'order 1234' -A 1")).hasSize(2);
    });
  }
}
