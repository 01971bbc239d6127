package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the mesh with host firewalls, other kernels and tools, and an older version's state. */
class KernelHostsIT {
  private static final Duration BUDGET = Duration.ofSeconds(60);
  private static final String DROP_OUTSIDE_HOST = " -i eth0 -s 10.71.0.9 -j DROP";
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

  @AfterEach
  void the_firewall_is_empty_again() {
    world.sh(
        "host1", "iptables -F; iptables -X; nft add table inet own; nft delete table inet own");
    machines.apply(1, Shop.TABLE, true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"engine-20.rules", "engine-28.rules"})
  void the_operators_rules_in_docker_user_have_the_last_word(String engine) throws IOException {
    world.sh("host1", "iptables-restore <<END\n" + Namespaces.resource(engine) + "END");
    // The released version leaves this rule behind.
    world.sh(
        "host1",
        "iptables -I DOCKER-USER -o wb-+ -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -m comment --comment waggle -j ACCEPT");
    repair(1);
    assertThat(world.sh("host1", "iptables -S DOCKER-USER")).doesNotContain("waggle");
    portAnswers("host9", 1);
    portAnswers("host9", 3);

    world.sh("host1", "iptables -F DOCKER-USER; iptables -A DOCKER-USER" + DROP_OUTSIDE_HOST);
    onlyTheOutsideHostIsBlocked();
  }

  @Test
  void the_manuals_nftables_recipe_closes_a_port_without_docker_user() throws IOException {
    String page = Files.readString(Path.of("../docs/reference/networking.md"));
    String recipe = page.substring(page.indexOf("nft -f - <<")).split("\n\n")[0];
    portAnswers("host9", 1);

    world.sh(
        "host1",
        recipe.replace("\n    ", "\n").replace("5432", "8080").replace("192.0.2.9", "10.71.0.3"));
    repair(1);

    assertThat(world.peer("host9", "ask 10.71.0.1 8080")).isEqualTo("silence");
    portAnswers("host3", 1);
    portAnswers("host9", 3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"engine-20.rules", "engine-28.rules"})
  void a_task_reaches_the_host_port_of_a_compose_project_through_the_engines_isolation(
      String engine) throws IOException {
    world.sh("host1", "iptables-restore <<END\n" + Namespaces.resource(engine) + "END");
    world.sh(
        "host1",
        """
        iptables -I DOCKER-ISOLATION-STAGE-2 -o %s -j DROP
        iptables -t nat -A PREROUTING -p tcp -d 10.71.0.1 --dport 8001 -j DNAT --to 172.20.0.2:80
        """
            .formatted(MeshHost.PROJECT));
    repair(1);

    assertThat(world.peer("web1", "ask 10.71.0.1 8001")).isEqualTo("project sees 172.20.0.1");
  }

  @Test
  void without_an_engine_they_have_it_in_forward_and_a_final_reject_is_only_a_policy() {
    world.sh(
        "host1", "iptables -A FORWARD" + DROP_OUTSIDE_HOST + "; iptables -A FORWARD -j REJECT");

    onlyTheOutsideHostIsBlocked();
  }

  @Test
  void a_final_jump_to_a_chain_that_logs_and_drops_is_only_a_policy() {
    world.sh(
        "host1",
        """
        iptables -N LOGDROP; iptables -A LOGDROP -m comment --comment 'drop "all"' -j DROP
        iptables -A FORWARD%s; iptables -A FORWARD -m comment --comment 'the rest' -j LOGDROP
        """
            .formatted(DROP_OUTSIDE_HOST));

    onlyTheOutsideHostIsBlocked();
  }

  @Test
  void while_the_engine_restarts_the_rules_return_to_its_chains_without_a_check()
      throws IOException {
    machines.host(1).engine(MeshHost.Step.STOP_ENGINE, Shop.desired(1, Shop.TABLE));
    try {
      // Twice: the break itself causes one check.
      for (int flush = 0; flush < 2; flush++) {
        world.sh(
            "host1", "iptables-restore <<END\n" + Namespaces.resource("engine-28.rules") + "END");
        await()
            .atMost(BUDGET)
            .until(() -> world.sh("host1", "iptables -S DOCKER-FORWARD").contains("waggle"));
      }
      portAnswers("host9", 1);
    } finally {
      machines.host(1).engine(MeshHost.Step.START_ENGINE, Shop.desired(1, Shop.TABLE));
    }
  }

  @Test
  void a_firewall_that_rejects_the_vxlan_inside_the_tunnel_is_named_until_it_is_opened() {
    // Imitates firewalld: a separate table that runs after iptables.
    world.sh(
        "host1",
        """
        nft 'add table inet own; add chain inet own in { type filter hook input priority 10; }
        add rule inet own in iifname "wt-*" meta l4proto udp reject with icmpx admin-prohibited'
        """);
    complaintAfterChecks(
        "this machine's firewall blocks encrypted networks: allow 4790/udp from the interfaces wt-*");

    world.sh("host1", "nft insert rule inet own in udp dport 4790 accept");

    complaintAfterChecks("");
    assertThat(world.peer("blogdb", "ask 10.200.3.13 80")).startsWith("shopdb");
  }

  private static void complaintAfterChecks(String expected) {
    await()
        .atMost(BUDGET)
        .untilAsserted(() -> {
          assertThat(machines.host(3).checkPeers(Shop.desired(3, Shop.TABLE))).isEmpty();
          assertThat(machines.apply(1, Shop.TABLE, true)).isEqualTo(expected);
        });
  }

  @Test
  void ubuntus_ip_is_never_asked_for_the_details_of_a_vxlan_device() throws IOException {
    machines.host(2).standIn("ip", "ubuntu-ip.sh");
    world.sh("host2", "ip link del wx-ingress00000");

    repair(2);

    portAnswers("host9", 2);
  }

  @Test
  void a_kernel_without_ct_timeout_carries_the_mesh_and_is_asked_again() throws IOException {
    machines.host(3).standIn("nft", "raspberry-nft.sh");
    machines.host(3).close();
    world.sh("host3", "nft flush ruleset");

    machines.start(3);
    repair(3);

    portAnswers("host9", 3);
    assertThat(world.peer("blogdb", "ask 10.200.1.2 80")).startsWith("web");

    machines.host(3).removeStandIn("nft");
    repair(3);

    assertThat(world.sh("host3", "nft list table ip waggle")).contains("ct timeout set");
  }

  @Test
  void the_devices_and_the_rule_of_0_1_are_replaced_under_running_containers() {
    world.sh(
        "host1",
        """
        for one in ingress00000 front0000000 secret000000; do ip link set wx-$one alias ""; done
        ip link set wx-front0000000 type vxlan local 10.71.0.101
        ip rule del pref 5187; ip rule add pref 5187 fwmark 0x80000000/0xffff0000 lookup 187
        """);

    repair(1);
    repair(1);

    // systemd-networkd deletes rules that lack "proto kernel".
    assertThat(world.sh("host1", "ip -d rule show pref 5187").lines())
        .singleElement()
        .asString()
        .endsWith("proto kernel");
    assertThat(world.sh("host1", "ip link show wx-front0000000"))
        .endsWith("alias id 4097 dstport 4789 local 10.71.0.1");
    assertThat(world.sh("host1", "ip -d link show wx-front0000000"))
        .contains("vxlan id 4097 local 10.71.0.1 ", "nolearning proxy");
    portAnswers("host9", 3);
    assertThat(world.peer("blogdb", "ask 10.200.3.13 80")).startsWith("shopdb");
  }

  @Test
  void a_bridge_with_the_gateway_address_of_the_released_version_loses_it_and_no_connection() {
    assertThat(world.peer("web1", "open old tcp 10.71.0.9 80")).startsWith("host9");
    world.sh(
        "host1",
        """
        ip address add 10.200.1.1/24 dev wb-front0000000; ip address add 10.200.1.3/32 dev wb-front0000000
        ip route add local 10.200.1.2 dev wb-front0000000 table local proto 187
        sysctl -qw net.ipv4.conf.wb-front0000000.route_localnet=1
        nft add set ip waggle virtual '{ type ipv4_addr; }'
        nft add map bridge waggle guests '{ type ether_addr : ether_addr; }'
        conntrack -U -s 10.200.1.11 --mark 0
        """);
    assertThat(world.peer("host1", "ask 10.200.1.3 80")).startsWith("host1");

    machines.apply(1, Shop.TABLE, true);

    assertThat(world.sh("host1", "ip -4 address; ip route show table local; nft list ruleset"))
        .doesNotContain("inet 10.200.", "local 10.200.", "set virtual", "map guests");
    assertThat(world.sh("host1", "sysctl -n net.ipv4.conf.wb-front0000000.route_localnet"))
        .isEqualTo("0");
    assertThat(world.sh("host1", "conntrack -L -s 10.200.1.11 -d 10.71.0.9 -p tcp"))
        .contains("mark=" + 0x20000000);
    assertThat(world.peer("web1", "again old")).startsWith("host9");
    repair(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        // The routing that wg-quick sets up.
        "ip route %1$s default via 10.71.0.9 table 51820; ip rule %1$s not fwmark 51820 table 51820; ip rule %1$s table main suppress_prefixlength 0",
        "ip route %s unreachable 10.0.0.0/8",
        "ip route %s blackhole 10.200.0.0/16",
        "ip route %s default via 10.71.0.9"
      })
  void the_hosts_own_routing_holds_up_no_overlay(String routing) {
    String rules = world.sh("host1", "ip rule");
    world.sh("host1", routing.formatted("add"));
    try {
      repair(1);
      world.sh("web1", "ip neigh flush all");
      portAnswers("host9", 1);
      assertThat(world.peer("web1", "ask 10.200.1.3 80")).startsWith("shopdb");
      assertThat(machines.dig("web1", "web A")).isEqualTo("NOERROR 10.200.1.2");
      assertThat(world.peer("host1", "ask 10.200.1.13 80")).doesNotStartWith("shopdb");
      assertThat(world.peer("web1", "open host udp 10.200.1.1 80")).startsWith("host1");
    } finally {
      world.sh("host1", routing.formatted("del"));
    }
    repair(1);
    assertThat(world.sh("host1", "ip rule")).isEqualTo(rules);
  }

  @Test
  void a_host_that_drops_all_input_still_refuses_for_a_service_without_a_task() {
    world.sh("host1", "iptables -A INPUT -i wb-+ -j DROP");
    repair(1);

    assertThat(world.peer("web1", "ask 10.200.1.6 80")).isEqualTo("refused");
    assertThat(machines.host(2).checkPeers(Shop.desired(2, Shop.TABLE))).isEmpty();
  }

  @Test
  void a_large_table_is_restored_after_a_flush_even_if_a_change_comes_first() {
    NetworkTable large = Shop.withServices(400);
    assertThat(machines.apply(1, large, true)).isEmpty();
    assertThat(machines.apply(1, large, true)).isEmpty();

    world.sh("host1", "nft flush table ip waggle");
    NetworkTable less = large.apply(NetworkTable.EMPTY, List.of(Shop.id("many7x")));
    assertThat(machines.apply(1, less, false)).isEmpty();

    assertThat(machines.apply(1, less, true)).contains("restoring them");
    portAnswers("host9", 1);
    assertThat(world.peer("host9", "ask 10.71.0.1 20399")).startsWith("web1");
  }

  @Test
  void many_neighbours_are_restored_after_a_flush_and_a_single_one_by_a_listing_on_the_side() {
    NetworkRow wide = Shop.BACK.withSlices(Map.of(Shop.node(3).value(), "10.201.0.0/21"));
    NetworkTable large =
        Shop.TABLE.apply(NetworkTable.EMPTY.withNetworks(List.of(wide)), List.of());
    String device = " dev " + Devices.vxlan(wide.id());
    String count = "(ip neigh show nud permanent; bridge fdb show) | grep -c wx-";
    assertThat(machines.apply(1, large, true)).isEmpty();
    String all = world.sh("host1", count);

    world.sh("host1", "ip neigh flush nud permanent" + device);
    assertThat(machines.apply(1, large, true)).isEmpty();
    assertThat(world.sh("host1", count)).isEqualTo(all);

    // Restart, because a new JVM lists the kernel's entries immediately.
    machines.host(1).close();
    assertThatCode(() -> machines.start(1)).doesNotThrowAnyException();
    assertThat(machines.apply(1, large, false)).isEmpty();
    world.sh(
        "host1",
        "ip neigh del 10.201.3.7" + device + "; bridge fdb del 02:42:0a:c9:04:09 self" + device);
    await()
        .atMost(Duration.ofMinutes(3))
        .untilAsserted(() -> {
          machines.apply(1, large, true);
          assertThat(world.sh("host1", count)).isEqualTo(all);
        });
  }

  @Test
  void dev_null_stays_roots() {
    assertThat(machines.host(1).sh("stat -c %U /dev/null")).isEqualTo("root");
  }

  @Test
  void nameservers_are_asked_in_their_order_and_the_next_one_when_the_client_asks_again() {
    world.peer("host9", "slowdns 10.71.0.109");
    assertThat(machines.apply(1, withNameservers("10.71.0.109", "10.71.0.9"), false)).isEmpty();
    for (int i = 0; i < 5; i++) {
      assertThat(machines.dig("web1", "host" + i + ".corp.test A"))
          .isEqualTo("NOERROR 10.71.0.109");
    }

    assertThat(machines.apply(1, withNameservers("10.71.0.8", "10.71.0.9"), false)).isEmpty();

    await()
        .atMost(BUDGET)
        .until(() -> machines.dig("web1", "far.example A").equals("NOERROR 10.71.0.9"));
  }

  private static NetworkTable withNameservers(String... addresses) {
    return Shop.with(Shop.TABLE, "web1", task -> task.withNameservers(List.of(addresses)));
  }

  private static void onlyTheOutsideHostIsBlocked() {
    repair(1);
    assertThat(world.peer("host9", "ask 10.71.0.1 8080")).isEqualTo("silence");
    portAnswers("host3", 1);
    String before = world.sh("host1", "nft -a -s list table ip filter");
    repair(1);
    assertThat(world.sh("host1", "nft -a -s list table ip filter")).isEqualTo(before);
  }

  /** Connects twice, to reach both tasks. */
  private static void portAnswers(String from, int machine) {
    for (int turn = 0; turn < 2; turn++) {
      assertThat(world.peer(from, "ask 10.71.0." + machine + " 8080")).startsWith("web");
    }
  }

  private static void repair(int machine) {
    assertThat(machines.apply(machine, Shop.TABLE, true)).isEmpty();
  }
}
