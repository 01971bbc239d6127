package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.Shop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the mesh while an operator saves, loads and adds rules, and on a low-MTU overlay. */
class KernelFirewallIT {
  private static final String CLOSE = "iptables -I DOCKER-USER -i eth0 -s 10.71.0.9 -j DROP";
  private static ShopMachines machines;
  private static Namespaces world;

  @BeforeAll
  static void three_machines_and_a_client(@TempDir Path directory) throws IOException {
    machines = new ShopMachines(directory);
    world = machines.world();

    machines.powerOn();
  }

  @AfterAll
  static void nothing_stays() {
    Optional.ofNullable(machines).ifPresent(ShopMachines::close);
  }

  @BeforeEach
  void the_firewall_is_the_engines() throws IOException {
    sh("nft 'add table ip filter; delete table ip filter'; iptables -t nat -F");
    load("engine-28.rules");
  }

  @ParameterizedTest
  @CsvSource({"engine-20.rules, DOCKER-ISOLATION-STAGE-1", "engine-28.rules, DOCKER-FORWARD"})
  void a_closed_port_stays_closed_when_the_engine_moves_its_jump_ahead(String engine, String chain)
      throws IOException {
    load(engine);
    sh(CLOSE + "; iptables -D FORWARD -j %1$s; iptables -I FORWARD -j %1$s".formatted(chain));

    onlyTheOutsideHostIsBlocked(); // before the node has noticed the change
    repair();
    assertThat(sh("iptables -S FORWARD 1")).endsWith("-j DOCKER-USER");
  }

  @Test
  void a_closed_port_stays_closed_while_the_engine_has_taken_its_jump_out() {
    sh(CLOSE);
    repair();

    String before = sh("iptables -S FORWARD");
    sh("iptables -D FORWARD -j DOCKER-USER");

    onlyTheOutsideHostIsBlocked();
    sh("iptables -I FORWARD -j DOCKER-USER");
    repair();
    assertThat(sh("iptables -S FORWARD")).isEqualTo(before);
  }

  @Test
  void a_rate_limit_of_the_operator_counts_a_connection_once() {
    sh("iptables -I DOCKER-USER -i eth0 -p tcp --syn");
    repair();

    assertThat(world.peer("host9", "ask 10.71.0.1 8080")).startsWith("web");
    assertThat(sh("iptables -v -S DOCKER-USER 1")).contains(" -c 1 ");
  }

  @Test
  void a_closed_port_is_not_reopened_after_a_flush_of_forward() {
    sh(CLOSE + "; iptables -A DOCKER-USER -d 10.71.0.109 -j DROP; iptables -F FORWARD");
    repair();

    onlyTheOutsideHostIsBlocked();
    assertThat(world.peer("web1", "ask 10.71.0.109 80")).isEqualTo("silence");
  }

  @ParameterizedTest
  @ValueSource(strings = {"engine-20.rules", "engine-28.rules"})
  void saved_rules_that_lack_a_network_cut_no_task_off_and_open_no_project(String engine)
      throws IOException {
    load(engine);

    allWorks();
    assertThat(world.peer("web1", "ask 172.20.0.2 80")).isEqualTo("silence");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "iptables-save | iptables-restore",
        "saved=$(nft list ruleset); echo \"flush ruleset; $saved\" | nft -f -"
      })
  void what_is_saved_loads_again_and_works_without_the_node(String saveAndLoad) {
    sh("iptables -A INPUT -i wb-+ -j DROP");

    sh(saveAndLoad);
    sh(saveAndLoad);

    allWorks();
  }

  @Test
  void what_is_saved_loads_after_a_reject_as_firewalld_has_it() {
    String table = "table inet own { chain c { reject with icmpv6 addr-unreachable; }; }";

    sh("(echo '" + table + "'; nft list ruleset) | unshare --net nft -f -");
  }

  @Test
  void a_table_that_iptables_cannot_read_is_named_with_its_remedy() {
    sh("nft add rule ip filter FORWARD ct state new numgen inc mod 2 0 counter");

    assertThat(machines.apply(1, Shop.TABLE, true)).contains("nft delete table ip filter");
  }

  @Test
  void the_operators_snat_has_the_first_word() {
    sh("iptables -t nat -A POSTROUTING -o eth0 -p tcp -j SNAT --to-source 10.71.0.101");

    assertThat(world.peer("web1", "ask 10.71.0.9 80")).isEqualTo("host9 sees 10.71.0.101");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "POSTROUTING -p tcp -j MASQUERADE",
        "PREROUTING -p tcp --dport 80 -j REDIRECT --to-ports 81"
      })
  void the_operators_nat_leaves_connections_inside_an_overlay_alone(String rule) {
    sh("iptables -t nat -A " + rule);

    assertThat(world.peer("web1", "ask 10.200.1.14 80")).isEqualTo("blogdb sees 10.200.1.11");
    assertThat(world.peer("web1", "ask 10.200.1.4 80")).isEqualTo("blogdb sees 10.200.1.11");
    assertThat(twice("host9", "ask 10.71.0.3 8080"))
        .allMatch(answer -> answer.endsWith("sees 10.71.0.9"));
  }

  @Test
  void a_small_overlay_does_not_shrink_the_public_path() {
    // The default route of shopdb leads through the network "secret", whose MTU is 1390.
    sh("iptables -t nat -A PREROUTING -i eth0 -p udp --dport 4433 -j DNAT --to 10.200.3.13:80");

    assertThat(world.peer("host9", "whole 10.71.0.1 4433 1472")).isEqualTo("1472");
    assertThat(world.peer("shopdb", "whole 10.71.0.9 80 1472")).isEqualTo("1472");
    assertThat(world.peer("shopdb", "whole 10.200.3.14 80 1362")).isEqualTo("1362");
    assertThat(world.peer("shopdb", "whole 10.200.3.14 80 1363")).isEqualTo("EMSGSIZE");
    assertThat(world.peer("shopdb", "open bulk tcp 10.200.3.4 80")).startsWith("blogdb");
    assertThat(world.peer("shopdb", "again bulk 1000000")).startsWith("blogdb");
  }

  @Test
  void a_link_is_no_wider_than_the_machines_uplink() {
    sh(
        "ip link add uplink up mtu 1420 type bridge; ip address add 192.0.2.1/24 dev uplink; ip route add default via 192.0.2.9");
    try {
      repair();
      assertThat(world.sh("shopdb", "ip link show shopdbs")).contains("mtu 1420");
    } finally {
      sh("ip link del uplink");
    }
  }

  @Test
  void an_address_that_has_left_the_machine_has_the_overlays_mtu_again() {
    String route = "ip route show table 188 10.200.3.14";
    assertThat(world.sh("host3", route)).contains("1500");

    world.sh("host3", "ip link del blogdbs");
    machines.apply(3, Shop.TABLE, false);

    assertThat(world.sh("host3", route)).isEmpty();
    machines.boot(3);
  }

  private static void allWorks() {
    assertThat(twice("web1", "ask 10.200.1.2 80")).allMatch(answer -> answer.startsWith("web"));
    assertThat(world.peer("web1", "ask 10.200.1.14 80")).startsWith("blogdb");
    assertThat(world.peer("blogdb", "ask 10.200.1.11 80")).startsWith("web1");
    assertThat(world.peer("web1", "ask 10.71.0.9 80")).isEqualTo("host9 sees 10.71.0.1");
    assertThat(world.peer("web1", "ask 10.200.1.6 80")).isEqualTo("refused");
    assertThat(machines.dig("web1", "web A")).isEqualTo("NOERROR 10.200.1.2");
    assertThat(machines.dig("web1", "web A tcp")).isEqualTo("NOERROR 10.200.1.2");
    for (String machine : List.of("10.71.0.1", "10.71.0.3")) {
      assertThat(twice("host9", "ask " + machine + " 8080"))
          .allMatch(answer -> answer.startsWith("web"));
    }
  }

  private static void onlyTheOutsideHostIsBlocked() {
    assertThat(world.peer("host9", "ask 10.71.0.1 8080")).isEqualTo("silence");
    assertThat(twice("host3", "ask 10.71.0.1 8080")).allMatch(answer -> answer.startsWith("web"));
  }

  /** Runs the command twice, to reach both tasks. */
  private static List<String> twice(String from, String command) {
    return List.of(world.peer(from, command), world.peer(from, command));
  }

  /** Loads rules that let only ingress out, as if saved before the other networks existed. */
  private static void load(String engine) throws IOException {
    sh("iptables-restore <<END\n" + Namespaces.resource(engine) + "END");
    repair();
  }

  private static void repair() {
    assertThat(machines.apply(1, Shop.TABLE, true)).isEmpty();
  }

  private static String sh(String script) {
    return world.sh("host1", script);
  }
}
