package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.OverlaySwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The stack {@code shop} beside the operator's firewall on the second machine. */
abstract class FirewallScenes {
  private final OverlaySwarm swarm;

  FirewallScenes(OverlaySwarm swarm) {
    this.swarm = swarm;
  }

  @Test
  void the_doctor_names_the_rules_that_a_strict_firewall_lacks() {
    swarm.on(
        2,
        """
        nft 'add table inet own
          add chain inet own in { type filter hook input priority 0; policy drop; }
          add chain inet own through { type filter hook forward priority 0; policy drop; }
          add rule inet own in ct state established,related accept
          add rule inet own in iifname { lo, eth0 } accept'
        """);
    try {
      assertThat(doctor(3))
          .contains("4789/udp (overlay networks) is open, but")
          .doesNotContain("--dport 4789");
      String report = doctor(2);
      assertThat(report)
          .contains(
              "chain in in table inet own drops the containers' DNS queries",
              "chain through in table inet own drops traffic on overlay networks");

      report
          .lines()
          .filter(line -> line.contains("nft '"))
          .forEach(line -> swarm.on(2, line.substring(line.indexOf("nft '"))));

      swarm.awaitServing("shop_web", 3, 8080);
      soon(() -> assertThat(doctor(2)).contains("containers resolve names and reach tasks"));
      assertThat(swarm.on(2, "nft list tables")).doesNotContain("doctor");
    } finally {
      swarm.on(2, "nft delete table inet own");
    }
  }

  @Test
  void a_task_does_not_wait_for_an_engine_that_has_lost_its_rules() {
    Path saved = swarm.hosts().directory(2).resolve("rules");
    swarm.docker("network create -d overlay fresh");
    swarm.on(2, "iptables-save >" + saved + " && nft delete table ip filter");
    try {
      swarm.create("spread", "--network fresh --replicas 3 --restart-condition none");

      swarm.awaitTasks("spread", 3);
      assertThat(swarm.container(2, "spread")).isEmpty();
    } finally {
      swarm.on(2, "iptables-restore <" + saved);
      swarm.docker("service rm spread");
    }
    swarm.awaitServing("shop_web", 3, 8080);
  }

  private String doctor(int host) {
    return swarm.waggle(host, "doctor || true");
  }
}
