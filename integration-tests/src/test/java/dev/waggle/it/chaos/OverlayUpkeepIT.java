package dev.waggle.it.chaos;

import static dev.waggle.it.chaos.FaultSwarm.eventually;
import static dev.waggle.it.chaos.OverlaySwarm.ALL;
import static dev.waggle.it.chaos.OverlaySwarm.OUTSIDE;
import static dev.waggle.it.chaos.OverlaySwarm.soon;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.compat.Hosts;
import dev.waggle.it.compat.Swarms;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests network maintenance in a swarm with a custom data path and address pool. */
@Timeout(1800)
class OverlayUpkeepIT {
  private static final String DATA_PATH = "10.51.3.";

  @AutoClose private static OverlaySwarm swarm;
  private static Hosts hosts;

  @BeforeAll
  static void start() throws IOException {
    hosts = Swarms.hosts("ovlu", "10.51.2");
    swarm = new OverlaySwarm(hosts);
    for (int host : ALL) {
      swarm.on(host, "ip address add " + DATA_PATH + host + "/24 dev eth0");
      // No test passes unless the nodes keep to the data path.
      swarm.on(host, "iptables -w -A INPUT -i eth0 -p udp --dport 4789 -j DROP");
      swarm.on(
          host,
          "iptables -w -A INPUT -i eth0 -p udp ! --sport 53 ! -d " + DATA_PATH + host + " -j DROP");
    }
    swarm.form(
        "--data-path-port 7789 --default-addr-pool 10.99.0.0/19 --default-addr-pool-mask-length 24",
        host -> "--data-path-addr " + DATA_PATH + host);
  }

  @AfterEach
  void remove_all_services() {
    swarm.docker("service ls -q | xargs -r docker service rm");
    soon(() -> assertThat(swarm.faults().get(1, "/tasks")).isEmpty());
  }

  private static void publish(String options) {
    swarm.create("web", "--mode global -p 8080:80 " + options);
    swarm.awaitServing("web", 3, 8080);
  }

  @Test
  void networks_come_from_the_pool_and_use_the_data_path() {
    swarm.docker("network create -d overlay app");
    publish("--network app");
    assertThat(swarm.ask(2, "web", "web:80"))
        .map(Reply::client)
        .allMatch(client -> client.startsWith("10.99."));
    assertThat(swarm.on(2, "ip -d link show type vxlan"))
        .contains("dstport 7789", "local " + DATA_PATH + 2);
    Reply.answered(swarm.tryFrom(2, swarm.targets(8080, ALL)));
  }

  /** The pool has 32 subnets, so it is exhausted unless they are released. */
  @Test
  void forty_deploys_and_removals_leave_nothing_behind() {
    swarm.docker("network create -d overlay common");
    for (int round = 0; round < 40; round++) {
      swarm.deploy("blog");
      swarm.awaitServing("blog_db", 1, 8082);
      swarm.docker("stack rm blog");
      soon(() -> assertThat(swarm.docker("network ls")).doesNotContain("blog_default"));
    }
    for (int host : ALL) {
      soon(() ->
          assertThat(swarm.on(host, "ip link; ip route show table all; nft list ruleset"))
              .doesNotContain("wx-", "10.99.", "tcp . 8082"));
      assertThat(swarm.engine(host).docker("network ls -q -f label=dev.waggle.network").required())
          .isEmpty();
      swarm.on(host, "kill " + swarm.serve(host, 8082));
    }
  }

  @Test
  void ingress_is_removed_and_made_anew() {
    publish("");
    assertThat(swarm.client(1).shell("yes | docker network rm ingress").errors())
        .contains("service");
    remove_all_services();
    swarm.client(1).shell("yes | docker network rm ingress").required();
    swarm.docker(
        "network create -d overlay --ingress --subnet 10.98.0.0/24 --gateway 10.98.0.9 -o com.docker.network.driver.mtu=1200 entry");
    publish("");
    assertThat(swarm.in(2, "web", "ip address")).contains("inet 10.98.0.");
    assertThat(swarm.on(2, "ip link show type vxlan")).contains("mtu 1150");
    assertThat(swarm.ask(8080, ALL)).map(Reply::client).containsOnly(hosts.address(OUTSIDE));
    for (int host : ALL) {
      swarm.on(OUTSIDE, hosts.traffic() + " bulk 0.1 " + hosts.address(host) + ":8080");
    }
  }

  @Test
  void a_closed_port_between_two_nodes_is_told_until_it_is_open() {
    publish("");
    String rule = " INPUT -s " + DATA_PATH + "2 -p udp --dport 7789 -j DROP";
    swarm.on(3, "iptables -w -I" + rule);
    try {
      soon(() -> assertThat(swarm.status(2)).contains(hosts.name(3), "7789/udp"));
      assertThat(swarm.status(1)).doesNotContain("7789/udp");
    } finally {
      swarm.on(3, "iptables -w -D" + rule);
    }
    soon(() -> assertThat(swarm.status(2) + swarm.status(3)).doesNotContain("7789/udp"));
  }

  @Test
  void keys_change_without_a_lost_packet_and_nothing_passes_a_tunnel_that_is_down() {
    swarm.docker("network create -d overlay -o encrypted secret");
    swarm.create("the_vault", "--network secret --constraint node.hostname==" + hosts.name(3));
    swarm.create("teller", "--network secret --constraint node.hostname==" + hosts.name(2));
    soon(() -> swarm.ask(2, "teller", "the_vault:80"));
    String teller =
        "docker -H unix://%s exec -i %s "
            .formatted(hosts.engineSocket(2), swarm.container(2, "teller"));
    // Datagrams, since TCP would send a lost packet again.
    try (Background wire = swarm.sniff(3, "the_vault");
        Background load = new Background(hosts, 2, teller + "traffic load 0.05 the_vault:80/udp")) {
      wire.awaitPrinted("handshake");
      load.awaitMoreLines(200);
      Reply.answered(load.end());
      assertThat(wire.end()).doesNotContain("clear");
    }

    // A default route would let packets leak out while the tunnel is down.
    swarm.on(2, "ip route add default via " + hosts.address(OUTSIDE));
    try (Background wire = swarm.sniff(2, "Z".repeat(16))) {
      String down = "ip link delete $(ip -br link | grep -o '^wt-[^ ]*'); ";
      eventually("packets are sent before the tunnel is back")
          .until(() ->
              swarm
                  .on(2, down + teller + "ping -c 5 -i 0.1 -W 1 -p 5a tasks.the_vault || true")
                  .contains("100% packet loss"));
      soon(() -> swarm.ask(2, "teller", "the_vault:80"));
      assertThat(wire.end()).doesNotContain("clear");
    } finally {
      swarm.on(2, "ip route delete default");
    }
  }
}
