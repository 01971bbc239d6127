package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.agent.core.network.Shop;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Published ports for clients that have IPv6. The second machine has no such address. */
class KernelIpv6IT {
  private static final NetworkTable OPEN = opened(Shop.TABLE);
  private static ShopMachines machines;
  private static Namespaces world;

  @BeforeAll
  static void three_machines_and_a_client(@TempDir Path directory) throws IOException {
    machines = new ShopMachines(directory);
    assumeTrue(DockerProxy.ofHost().isPresent(), "needs docker-proxy");
    world = machines.world();
    machines.powerOn();
    for (int host : List.of(1, 3, 9)) {
      world.sh("host" + host, "ip address add fd71::" + host + "/64 dev eth0 nodad");
    }
  }

  @AfterAll
  static void nothing_stays() {
    Optional.ofNullable(machines).ifPresent(ShopMachines::close);
  }

  @BeforeEach
  void open() {
    serve(1, OPEN, 4);
  }

  @Test
  void tcp_and_udp_reach_all_tasks_also_through_a_machine_that_has_none() {
    serve(3, OPEN, 4);
    for (String way : List.of("tcp fd71::1", "udp fd71::1", "tcp fd71::3", "udp fd71::3")) {
      assertThat(Stream.generate(() -> client("open one " + way + " 8080")).limit(4))
          .as(way)
          .containsOnly("web1 sees 192.88.99.6", "web2 sees 192.88.99.6");
    }
    assertThat(client("ask 10.71.0.1 8080")).endsWith("sees 10.71.0.9");
    assertThat(world.peer("host1", "ask 127.0.0.1 8080")).endsWith("sees 10.71.0.1");
    assertThat(client("ask fd71::1 8082")).as("no task").isEqualTo("refused");
  }

  @Test
  void a_loopback_port_gets_no_proxy() {
    serve(1, Shop.onLoopback(OPEN, "127.0.0.1"), 0);

    assertThat(client("ask fd71::1 8080")).isEqualTo("refused");
  }

  @Test
  void a_machine_without_an_ipv6_address_runs_no_proxy() {
    serve(2, OPEN, 0);
  }

  @Test
  void a_proxy_binds_a_low_port_without_being_root() {
    List<MeshPort> low = List.of(new MeshPort(PortProtocol.TCP, 443, 80));
    NetworkTable table = Shop.with(OPEN, "vpn1", row -> row.withPorts(low));
    serve(
        1,
        table.withServices(
            table.services().stream()
                .map(row -> row.name().equals("blog_vpn") ? row.withPorts(low) : row)
                .toList()),
        4);

    assertThat(client("ask fd71::1 443")).startsWith("vpn1");
    assertThat(proxies(1)).noneMatch(line -> line.startsWith("root"));
  }

  @Test
  void without_the_setting_ipv6_is_refused_and_no_proxy_is_left() {
    serve(1, Shop.TABLE, 0);

    assertThat(client("ask fd71::1 8080")).isEqualTo("refused");
    assertThat(client("ask 10.71.0.1 8080")).startsWith("web");
  }

  @Test
  void a_connection_outlives_the_node() throws IOException {
    List<String> before = proxies(1);
    String answer = client("open long tcp fd71::1 8080");
    world.kill("host1", "java");
    assertThat(client("ask fd71::1 8080")).startsWith("web");
    machines.start(1);
    open();

    assertThat(client("again long")).isEqualTo(answer).startsWith("web");
    assertThat(proxies(1)).isEqualTo(before);
  }

  @Test
  void a_killed_proxy_is_started_again() {
    world.kill("host1", "docker-proxy");
    await().until(() -> proxies(1).isEmpty());
    open();

    assertThat(client("ask fd71::1 8080")).startsWith("web");
  }

  @Test
  void a_program_that_had_the_port_on_ipv6_keeps_it() {
    world.sh(
        "host1",
        "dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --pid-file= --port=20000 --bind-interfaces --listen-address=fd71::1");

    assertThat(machines.apply(1, opened(Shop.withServices(1)), true))
        .contains("20000/tcp is used by another program")
        .doesNotContain("no IPv6");
    assertThat(proxies(1)).hasSize(4);
  }

  @Test
  void a_proxy_that_was_left_does_not_lead_to_another_program() throws IOException {
    NetworkTable table = opened(Shop.withServices(1));
    serve(3, table, 5);
    world.kill("host3", "java");
    await().until(() -> world.peer("host3", "serve 20000").equals("None"));
    world.sh("host3", "rm /run/waggle-networks/$(stat -Lc %i /proc/self/ns/net)/ports");
    machines.start(3);

    assertThat(machines.apply(3, table, true)).contains("20000/tcp is used by another program");
    assertThat(client("ask fd71::3 20000")).isEqualTo("refused");
  }

  @Test
  void the_operators_rules_have_the_last_word() {
    world.sh("host1", "ip6tables -I INPUT -p tcp --dport 8080 ! -s fd71::3 -j DROP");
    try {
      open();
      assertThat(client("ask fd71::1 8080")).isEqualTo("silence");
      assertThat(world.peer("host3", "ask fd71::1 8080")).startsWith("web");
    } finally {
      world.sh("host1", "ip6tables -F");
    }
  }

  @Test
  void the_manuals_nftables_recipe_closes_the_port_on_ipv6_too() throws IOException {
    String page = Files.readString(Path.of("../docs/reference/networking.md"));
    String recipe = page.substring(page.indexOf("nft -f - <<")).split("\n\n")[0];
    world.sh("host1", recipe.replace("\n    ", "\n").replace("5432", "8080"));
    try {
      assertThat(client("ask fd71::1 8080")).isEqualTo("silence");
    } finally {
      world.sh("host1", "nft delete table inet own");
    }
  }

  private static NetworkTable opened(NetworkTable table) {
    return table.apply(
        NetworkTable.EMPTY.withNetworks(List.of(Shop.INGRESS.withIpv6Ports(true))), List.of());
  }

  private static void serve(int machine, NetworkTable table, int proxies) {
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> {
          assertThat(machines.apply(machine, table, true)).isEmpty();
          assertThat(proxies(machine)).hasSize(proxies);
        });
  }

  private static List<String> proxies(int machine) {
    return world
        .sh(
            "host" + machine,
            "ps -o user=,pid=,comm= $(ip netns pids " + world.name("host" + machine) + ")")
        .lines()
        .filter(line -> line.endsWith("docker-proxy"))
        .toList();
  }

  private static String client(String command) {
    return world.peer("host9", command);
  }
}
