package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.OverlaySwarm.ALL;
import static dev.waggle.it.chaos.OverlaySwarm.OUTSIDE;
import static dev.waggle.it.chaos.OverlaySwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Networks with IPv6 and with several subnets on three engines, some imported from Docker. */
@Timeout(600)
class OverlayPoolsIT {
  /** An HTTP server that responds with the client's address and its own node. */
  private static final String SERVER =
      "sh -c 'mkdir /cgi-bin; printf \"#!/bin/sh\\necho; echo \\$REMOTE_ADDR $WHO\" >/cgi-bin/index.cgi; chmod +x /cgi-bin/*; exec httpd -f'";

  private static final String GET = "busybox timeout 5 busybox wget -Y off -qO- http://";

  @AutoClose private static OverlaySwarm swarm;
  private static Path saved;

  @BeforeAll
  static void import_from_docker(@TempDir Path directory) throws IOException {
    Hosts hosts = Swarms.hosts("ntpl", "10.61.0");
    swarm = new OverlaySwarm(hosts);
    saved = directory.resolve("swarm.json");
    for (int host = 1; host <= OUTSIDE; host++) {
      swarm.on(
          host, "ip address add fd61::" + host + "/64 dev eth0 nodad; ip6tables -P FORWARD DROP");
    }
    for (String command :
        List.of(
            "swarm init --advertise-addr " + hosts.address(1),
            "network create -d overlay --ipv6 --attachable auto",
            // The hosts' addresses lie between these two subnets.
            "network create -d overlay --attachable --subnet 10.60.0.0/29 --subnet 10.61.1.0/24 two",
            "run -d --name old --network auto traffic sleep 999")) {
      swarm.engine(1).docker(command).required();
    }
    waggle("import --from unix://" + hosts.engineSocket(1) + " --save " + saved);
    swarm.engine(1).docker("rm -f old").required();
    swarm.engine(1).docker("swarm leave --force").required();
    swarm.form("--dispatcher-heartbeat 15s", host -> "--advertise-addr " + hosts.address(host));
    importAll();
    swarm.client(1).shell("echo y | docker network rm ingress").required();
    swarm.docker("network create -d overlay --ingress --ipv6 ingress");
    swarm.docker(
        "network create -d overlay --attachable --opt encrypted --ipv6 --subnet 10.9.0.0/24 --subnet fd00:9::/64 --aux-address nas=10.9.0.2 dual");
    swarm.docker("network create -d overlay --internal --ipv6 --subnet fd00:8::/64 vault");
    swarm.create("web", "--mode global --network dual -p 8080:80", SERVER);
    swarm.create("wide", "--replicas 6 --network two -p 8081:80", SERVER);
    swarm.create("safe", "--mode global --network vault", SERVER);
    swarm.awaitTasks("web", 3);
    swarm.awaitTasks("wide", 6);
    swarm.awaitTasks("safe", 3);
  }

  private static String waggle(String words) {
    return swarm.on(
        1,
        "WAGGLE_HOME=%s %s %s"
            .formatted(Swarms.present().node(), Swarms.present().script(), words));
  }

  private static String importAll() {
    return waggle(
        "import --apply --from "
            + saved
            + " --data-dir "
            + swarm.faults().nodes().socket(1).getParent());
  }

  private static String sixTimes(String where) {
    return "sh -ec 'for i in 1 2 3 4 5 6; do " + GET + where + "; done'";
  }

  @Test
  void a_second_import_finds_the_networks_equal() {
    assertThat(importAll())
        .contains("Applied 0 changes")
        .doesNotContainPattern("network +(auto|two)");
  }

  @Test
  void a_name_has_a_virtual_address_that_leads_to_all_tasks() {
    soon(() -> {
      assertThat(swarm.in(2, "web", "nslookup web.")).contains("10.9.0.3", "fd00:9::3");
      assertThat(swarm.in(2, "web", "nslookup fd00:9::3")).contains("web.dual");
      assertThat(swarm.in(2, "web", sixTimes("[fd00:9::3]")).lines().distinct())
          .hasSize(3)
          .allMatch(line -> line.startsWith("[fd00:9::"));
    });
  }

  @Test
  void a_task_sees_its_client_in_both_families() {
    for (int host : ALL) {
      for (int port : List.of(8080, 8081)) {
        soon(() -> {
          assertThat(swarm.on(OUTSIDE, sixTimes("[fd61::" + host + "]:" + port)).lines())
              .hasSize(6)
              .allMatch(line -> line.startsWith("[fd61::4]"));
          assertThat(swarm.on(OUTSIDE, sixTimes("10.61.0." + host + ":" + port)).lines())
              .hasSize(6)
              .allMatch(line -> line.contains("10.61.0.4"));
          swarm.in(1, "web", sixTimes("[fd61::" + host + "]:" + port));
        });
      }
    }
  }

  @Test
  void an_internal_network_has_ipv6_and_no_way_out() {
    soon(() ->
        assertThat(swarm.in(1, "safe", sixTimes("[fd00:8::2]")).lines().distinct()).hasSize(3));
    swarm.in(1, "web", "ping -c 1 fd61::4");
    assertThatThrownBy(() -> swarm.in(1, "safe", "ping -c 1 -W 2 fd61::4"));
    assertThatThrownBy(() -> swarm.in(1, "web", GET + "[fd00:8::3]"));
  }

  @Test
  void standalone_containers_have_both_addresses() {
    swarm
        .client(2)
        .docker("run -d --name fixed --network dual --ip6 fd00:9::50 -p 9000:80 traffic " + SERVER)
        .required();
    swarm.client(2).docker("network connect auto fixed").required();
    swarm.client(2).docker("restart -t 0 fixed").required();
    soon(() ->
        assertThat(swarm.in(1, "web", "nslookup fixed.")).contains("10.9.0.80", "fd00:9::50"));
    soon(() ->
        swarm.client(3).docker("run --rm --network auto traffic ping -6 -c 1 fixed").required());
    assertThat(
            swarm
                .engine(3)
                .docker("run --rm --network dual traffic " + GET + "[fd00:9::50]")
                .required())
        .as("from a slice")
        .startsWith("[fd00:9::");
    soon(() -> swarm.on(OUTSIDE, GET + "[fd61::2]:9000"));
    soon(() -> swarm.on(2, GET + "[::1]:9000"));
    assertThat(
            swarm.client(3).docker("run --network dual --ip6 fd00:9::5000 traffic true").errors())
        .contains("within fd00:9::/120");
    assertThat(swarm.client(3).docker("network inspect dual").required())
        .contains("\"EnableIPv6\": true", "fd00:9::/64");
    soon(() -> ALL.forEach(host -> assertThat(swarm.status(host)).isEmpty()));
  }

  @Test
  void tasks_of_two_subnets_reach_each_other_and_the_machines_in_between() {
    int host = swarm.hostOf("wide");
    soon(() -> assertThat(swarm.in(host, "wide", sixTimes("wide")).lines().distinct()).hasSize(6));
    assertThat(swarm.in(host, "wide", "nslookup tasks.wide.")).contains("10.60.0.", "10.61.1.");
    swarm.ask(host, "wide", "outside.test:80");
    assertThat(
            swarm
                .client(3)
                .docker("run --rm --network two --ip 10.61.1.99 traffic " + GET + "wide")
                .required())
        .contains("10.61.1.99");
  }
}
