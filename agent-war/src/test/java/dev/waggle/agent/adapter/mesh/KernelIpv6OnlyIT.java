package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.agent.core.network.Shop;
import dev.waggle.protocol.network.NetworkTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Machines without any IPv4 address or route. */
class KernelIpv6OnlyIT {
  private static final NetworkTable TABLE =
      Shop.TABLE
          .withNodes(
              Shop.TABLE.nodes().stream()
                  .map(node -> node.withAddress("fd71::" + node.number()))
                  .toList())
          .withNetworks(
              Shop.TABLE.networks().stream()
                  .map(row -> row.withMtu(row.mtu() - 20).withIpv6Ports(row.ingress()))
                  .toList())
          .withMembers(
              Shop.TABLE.members().stream()
                  .map(row -> row.withNameservers(List.of("fd71::9")))
                  .toList());

  private static ShopMachines machines;
  private static Namespaces world;

  @BeforeAll
  static void three_machines_and_a_client(@TempDir Path directory) throws IOException {
    machines = new ShopMachines(directory);
    assumeTrue(DockerProxy.ofHost().isPresent(), "needs docker-proxy");
    world = machines.world();
    for (int host : List.of(1, 2, 3, 9)) {
      world.machine(host);
      world.sh(
          "host" + host,
          "ip -4 address flush dev eth0; ip address add fd71::" + host + "/64 dev eth0 nodad");
    }
    world.sh(
        "host9",
        "dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --pid-file= --address=/#/10.71.0.9 --bind-interfaces --listen-address=fd71::9");
    for (int machine : ShopMachines.ALL) {
      machines.start(machine);
    }
    ShopMachines.ALL.forEach(machine -> machines.boot(machine, TABLE));
  }

  @AfterAll
  static void nothing_stays() {
    Optional.ofNullable(machines).ifPresent(ShopMachines::close);
  }

  @Test
  void plain_and_encrypted_networks_carry_full_packets() {
    for (String network : List.of("10.200.1.", "10.200.3.")) {
      assertThat(world.peer("blogdb", "open big tcp " + network + "3 80"))
          .isEqualTo("shopdb sees " + network + "14");
      assertThat(world.peer("blogdb", "again big 1000000")).startsWith("shopdb");
    }
    assertThat(machines.host(1).checkPeers(Shop.desired(1, TABLE))).isEmpty();
  }

  @Test
  void every_machine_answers_on_a_published_port() {
    for (int machine : ShopMachines.ALL) {
      for (String protocol : List.of("tcp", "udp")) {
        String command = "open one " + protocol + " fd71::" + machine + " 8080";
        await()
            .atMost(Duration.ofSeconds(60))
            .untilAsserted(() -> {
              assertThat(machines.apply(machine, TABLE, true)).isEmpty();
              assertThat(Stream.generate(() -> world.peer("host9", command)).limit(2))
                  .containsOnly("web1 sees 192.88.99.6", "web2 sees 192.88.99.6");
            });
      }
      assertThat(world.peer("host" + machine, "ask 127.0.0.1 8080")).startsWith("web");
    }
  }

  @Test
  void outside_names_come_from_a_server_on_ipv6() {
    assertThat(machines.dig("shopdb", "far.example A")).isEqualTo("NOERROR 10.71.0.9");
  }

  @Test
  void the_data_path_takes_frames_from_the_kernels_of_the_swarms_machines_only() {
    String send = "send fd71::2 4789 0800000000100100" + "00".repeat(60);
    world.sh(
        "host2",
        "nft 'add table ip6 count; add chain ip6 count in { type filter hook input priority 50; }; add rule ip6 count in udp dport 4789 udp length 76 counter'");
    world.peer("host9", send);
    world.peer("host9", send.replace("001001", "000007"));
    assertThat(world.peer("host1", send)).isEqualTo("EPERM");
    world.peer("host9", "ask fd71::2 80");
    assertThat(world.sh("host2", "nft list table ip6 count"))
        .as("only that for another VXLAN device")
        .contains("packets 1 ");
  }

  @Test
  void a_machine_of_the_other_family_disturbs_no_other() {
    NetworkTable mixed =
        TABLE.apply(NetworkTable.EMPTY.withNodes(List.of(Shop.machine(2))), List.of());
    assertThat(machines.apply(3, mixed, true)).isEmpty();
    List<String> answers =
        Stream.generate(() -> world.peer("blogdb", "ask 10.200.1.2 80")).limit(2).toList();
    machines.apply(3, TABLE, true);
    assertThat(answers).containsOnly("web1 sees 10.200.1.14");
  }

  @Test
  void a_machine_behind_nat_gets_its_devices_too() {
    NetworkTable hidden =
        TABLE.apply(
            NetworkTable.EMPTY.withNodes(List.of(Shop.machine(2).withAddress("fd72::2"))),
            List.of());
    assertThat(machines.apply(2, hidden, true)).isEmpty();
    String answer = world.peer("web2", "ask 10.200.1.13 80");
    assertThat(machines.apply(2, TABLE, true)).isEmpty();
    assertThat(answer).startsWith("shopdb");
  }
}
