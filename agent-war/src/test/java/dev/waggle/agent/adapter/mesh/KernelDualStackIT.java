package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.agent.core.mesh.MeshContract;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The mesh contract over IPv6: 10.200.N.X maps to fd20:1N::X, and 10.71.0.X to fd71::X. */
class KernelDualStackIT extends MeshContract {
  private static ShopMachines machines;
  private static Namespaces world;

  @BeforeAll
  static void three_machines_and_a_client(@TempDir Path directory) throws IOException {
    machines = new ShopMachines(directory);
    assumeTrue(DockerProxy.ofHost().isPresent(), "needs docker-proxy");
    world = machines.world();
    machines.powerOn();
    for (int host : List.of(1, 2, 3, 9)) {
      world.sh(
          "host" + host,
          "ip address add fd71::"
              + host
              + "/64 dev eth0 nodad; ip6tables -P FORWARD DROP; sysctl -qw net.bridge.bridge-nf-call-ip6tables=0");
      world.peer("host" + host, "serve 80 ::");
    }
    world.sh("desk", "ip address add fd71::77/64 dev eth0 nodad");
    world.sh("host1", "ip address add fd72::1/64 nodad dev " + MeshHost.PROJECT);
    world.sh(
        "project", "ip address add fd72::2/64 dev eth0 nodad; ip route add default via fd72::1");
    Shop.TABLE.members().forEach(KernelDualStackIT::giveIpv6);
    ShopMachines.ALL.forEach(KernelDualStackIT::awaitProxies);
  }

  /** A pass starts only as many proxies as it has time for. */
  private static void awaitProxies(int machine) {
    await()
        .atMost(Duration.ofSeconds(60))
        .untilAsserted(() -> {
          assertThat(machines.apply(machine, dual(Shop.TABLE), true)).isEmpty();
          assertThat(
                  world
                      .sh("host" + machine, "ss -Hlntup")
                      .lines()
                      .filter(line -> line.contains("docker-proxy")))
              .hasSize(4);
        });
  }

  @AfterAll
  static void nothing_stays() {
    Optional.ofNullable(machines).ifPresent(ShopMachines::close);
  }

  @Override
  protected String localClient() {
    return "192.88.99.6";
  }

  private static void giveIpv6(MemberRow member) {
    String task = member.names().getFirst();
    for (MemberRow.Address at : member.addresses()) {
      world.sh(
          task,
          "ip address add %s/64 nodad dev %s; ip route replace default via %s"
              .formatted(
                  ipv6(at.ip()),
                  task + at.network().value().charAt(0),
                  ipv6(Namespaces.gateway(at))));
    }
    world.peer(task, "serve 80 ::");
  }

  private static NetworkTable dual(NetworkTable table) {
    return table.withNetworks(
        table.networks().stream()
            .map(row ->
                row.withIpv6Ports(row.ingress())
                    .withPools(
                        Optional.of(
                            new OverlayPools(
                                List.of(
                                    pool(row.subnet(), row.gateway()),
                                    pool(
                                        ipv6(row.gateway()).replace("::1", "::/64"),
                                        ipv6(row.gateway())))))))
            .toList());
  }

  private static NetworkTable dual(UnaryOperator<NetworkRow> change) {
    return Shop.TABLE.withNetworks(dual(Shop.TABLE).networks().stream().map(change).toList());
  }

  private static NetworkTable portsOnly() {
    return dual(row -> row.withPools(Optional.empty()));
  }

  private static IpamConfig pool(String subnet, String gateway) {
    return new IpamConfig(Optional.of(subnet), Optional.empty(), Optional.of(gateway), Extra.NONE);
  }

  private static String ipv6(String ip) {
    long number = Ipv4.number(ip);
    return ip.startsWith("10.200.")
        ? "fd20:1%d::%x".formatted(number >> 8 & 255, number & 255)
        : ip.replace("10.71.0.", "fd71::").replace("127.0.0.", "::");
  }

  private static String ipv4(String text) {
    return Pattern.compile("fd20:1(\\d)::(\\w+)")
        .matcher(text.replace("fd71::", "10.71.0."))
        .replaceAll(ip -> "10.200." + ip.group(1) + "." + Integer.parseInt(ip.group(2), 16));
  }

  private static void apply(NetworkTable table, boolean repair) {
    ShopMachines.ALL.forEach(
        machine -> assertThat(machines.apply(machine, table, repair)).isEmpty());
  }

  @Override
  protected void applyTable(NetworkTable table) {
    apply(dual(table), false);
  }

  @Override
  protected void run(MemberRow... tasks) {
    for (MemberRow task : tasks) {
      plug(task);
    }
    apply(dual(Shop.enlarged()), true);
  }

  private static void plug(MemberRow task) {
    world.plug(task, "host" + task.node().value().charAt("node".length()));
    giveIpv6(task);
  }

  @Override
  protected Set<String> ask(String from, String address, int port) {
    String command = "ask " + ipv6(address) + " " + port;
    // A failed neighbour discovery gives EHOSTUNREACH, which counts as no answer.
    String first = world.peer(from, command).replace("EHOSTUNREACH", SILENCE);
    return first.equals(SILENCE)
        ? Set.of(first)
        : Set.copyOf(List.of(ipv4(first), ipv4(world.peer(from, command))));
  }

  @Override
  protected List<String> resolve(String task, String name) {
    return Stream.of(ipv4(machines.dig(task, name + " AAAA")).split(" ")).skip(1).toList();
  }

  @Test
  void an_address_has_its_name_and_ipv4_works_beside() {
    assertThat(machines.dig("shopdb", "c." + "0.".repeat(23) + "1.1.0.0.0.2.d.f.ip6.arpa PTR"))
        .isEqualTo("NOERROR web2.front");
    assertThat(world.peer("host9", "ask 10.71.0.3 8080")).endsWith("sees 10.71.0.9");
  }

  @Test
  void long_answers_reach_a_client_outside_and_the_tasks_own_machine() {
    applyTable(Shop.with("web1", TrafficState.LEAVING));
    for (int client : List.of(9, 2)) {
      assertThat(world.peer("host" + client, "open big tcp fd71::3 8080"))
          .isEqualTo("web2 sees fd71::" + client);
      assertThat(world.peer("host" + client, "again big 1000000")).startsWith("web2");
    }
  }

  @Test
  void a_sender_of_udp_moves_on_when_its_task_is_gone() {
    applyTable(Shop.with("web1", TrafficState.LEAVING));
    assertThat(world.peer("host9", "open flow udp fd71::3 8080")).isEqualTo("web2 sees fd71::9");
    assertThat(world.peer("blogdb", "open flow udp fd20:11::2 80")).startsWith("web2");
    applyTable(Shop.with("web2", TrafficState.LEAVING));
    for (String client : List.of("host9", "blogdb")) {
      assertThat(world.peer(client, "again flow")).startsWith("web1");
    }
  }

  @Test
  void the_world_and_the_host_are_open_to_all_but_internal_networks() {
    assertThat(ask("web2", "10.71.0.9", 80)).containsOnly("host9 sees 10.71.0.2");
    assertThat(ask("web2", "10.71.0.2", 80)).containsOnly("host2 sees 10.200.1.12");
    for (String address : List.of("10.71.0.9", "10.71.0.2", "10.200.2.1")) {
      assertThat(ask("vault1", address, 80)).as(address).containsOnly(SILENCE);
    }
    assertThat(ask("vault1", "10.71.0.2", 8080)).containsOnly(SILENCE);
  }

  @Test
  void the_host_reaches_the_containers_side_of_a_host_port() {
    world.peer("shopdb", "serve " + MeshHost.PROXIED.port() + " ::");
    assertThat(ask("host1", MeshHost.PROXIED.ip(), MeshHost.PROXIED.port()))
        .containsOnly("shopdb sees 10.200.1.1");
  }

  @Test
  void a_standalone_container_with_any_mac_address_is_reached_before_anybody_is_told_of_it() {
    plug(
        Shop.member(Shop.TABLE, "blogdb")
            .withNames(List.of("dice"))
            .withAddresses(
                List.of(
                    new MemberRow.Address(
                        Shop.FRONT.id(),
                        "10.200.1.250",
                        Optional.of("6a:01:02:03:04:05"),
                        List.of()))));
    assertThat(ask("web1", "10.200.1.250", 80)).containsOnly("dice sees 10.200.1.11");
  }

  @Test
  void the_lan_has_no_way_to_a_task_even_without_any_rules() {
    world.sh("host9", "ip route add fd20:11::/64 via fd71::1");
    assertThat(ask("host9", "10.200.1.1", 80)).containsOnly(SILENCE);
    world.sh("host1", "nft flush ruleset");
    Set<String> answers = ask("host9", "10.200.1.13", 80);
    machines.apply(1, dual(Shop.TABLE), true);
    assertThat(answers).containsOnly(SILENCE);
  }

  @Test
  void what_somebody_took_away_is_back_after_a_check() {
    world.sh(
        "host2",
        "ip6tables -F; ip -6 neigh flush nud permanent; ip -6 rule del pref 5188; ip -6 route flush table 187; ip -6 address flush dev wb-front0000000");
    apply(dual(Shop.TABLE), true);
    every_machine_answers_on_a_published_port_and_the_task_sees_the_client();
    assertThat(ask("web2", "10.200.1.3", 80)).containsOnly("shopdb sees 10.200.1.12");
  }

  @Test
  void a_host_goes_on_taking_router_advertisements_but_not_from_containers() {
    // As after a boot, when the engine has turned forwarding on.
    world.sh("host1", "sysctl -qw net.ipv6.conf.eth0.accept_ra=1");
    applyTable(Shop.TABLE);
    assertThat(
            world.sh(
                "host1",
                "cd /proc/sys/net/ipv6/conf; cat all/forwarding eth0/accept_ra wb-front0000000/accept_ra"))
        .isEqualTo("1\n2\n0");
  }

  @Test
  void a_check_changes_nothing_and_the_last_such_network_takes_all_away() {
    String all = "nft -a -s list table ip6 waggle; ip -6 rule; ip6tables -S";
    String before = world.sh("host3", all);
    apply(dual(Shop.TABLE), true);
    assertThat(world.sh("host3", all)).isEqualTo(before);

    assertThat(machines.apply(3, portsOnly(), true)).isEmpty();
    assertThat(world.sh("host3", all)).doesNotContain("fd20", "lookup 18", "--comment waggle");
    apply(dual(Shop.TABLE), true);
  }

  @Test
  void turning_ipv6_off_ends_the_open_connections_of_published_ports() {
    List<String> protocols = List.of("tcp", "udp");
    protocols.forEach(one ->
        assertThat(world.peer("host9", "open %1$s %1$s fd71::3 8080".formatted(one)))
            .endsWith("fd71::9"));
    machines.apply(3, dual(row -> row.withIpv6Ports(false)), false);
    List<String> answers =
        protocols.stream().map(one -> world.peer("host9", "again " + one)).toList();
    String fresh = world.peer("host9", "ask fd71::3 8080");
    awaitProxies(3);
    assertThat(answers).containsOnly(SILENCE);
    assertThat(fresh).isEqualTo("refused");
  }

  @Test
  void a_small_overlay_does_not_shrink_the_public_path() {
    assertThat(world.peer("shopdb", "whole fd71::9 80 1452")).isEqualTo("1452");
    assertThat(world.sh("shopdb", "ip -6 route show metric 255")).contains("mtu lock 1390");
  }

  @Test
  void the_listing_of_its_rules_loads_again() {
    world.sh("host1", "nft list ruleset | unshare --net nft -f -");
    assertThat(
            world.sh(
                "host1", "ip6tables-save | unshare --net sh -ec 'ip6tables-restore; ip6tables -S'"))
        .isEqualTo(world.sh("host1", "ip6tables -S"));
  }

  @Test
  void the_mtu_of_a_router_advertisement_counts() {
    world.sh("host3", "sysctl -qw net.ipv6.conf.eth0.mtu=1480");
    String found = machines.host(3).ipv6Mtus(Shop.desired(3, Shop.TABLE));
    world.sh("host3", "sysctl -qw net.ipv6.conf.eth0.mtu=1500");
    assertThat(found).isEqualTo("1480");
  }

  @Test
  void a_host_that_routes_only_ipv6_for_other_hosts_says_so_until_the_operator_decides() {
    world.sh("host3", "ip6tables -P FORWARD ACCEPT");
    String open = machines.apply(3, dual(Shop.TABLE), true);
    world.sh("host3", "ip6tables -I FORWARD -j ACCEPT");
    String meant = machines.apply(3, dual(Shop.TABLE), true);
    world.sh("host3", "ip6tables -D FORWARD -j ACCEPT; ip6tables -P FORWARD DROP");
    assertThat(open).contains("ip6tables -P FORWARD DROP");
    assertThat(meant).isEmpty();
  }

  @Test
  void an_ip6tables_that_never_worked_does_not_hold_up_the_removal() throws IOException {
    machines.apply(3, portsOnly(), true);
    machines.host(3).standIn("ip6tables", "no-filter-ip6tables.sh");
    String with = machines.apply(3, dual(Shop.TABLE), true);
    String without = machines.apply(3, portsOnly(), true);
    machines.host(3).removeStandIn("ip6tables");
    awaitProxies(3);
    assertThat(with).contains("can't initialize");
    assertThat(without).isEmpty();
  }

  @Test
  void a_kernel_without_dup_serves_both_families_and_names_the_module() throws IOException {
    machines.host(3).standIn("nft", "no-dup-nft.sh");
    machines.host(3).close();
    world.sh("host3", "nft flush ruleset");
    machines.start(3);
    try {
      assertThat(machines.apply(3, dual(Shop.TABLE), true)).contains("nft_dup_ipv6");
      assertThat(world.peer("host9", "ask 10.71.0.3 8080")).endsWith("sees 10.71.0.9");
      assertThat(world.peer("host9", "ask fd71::3 8080")).endsWith("sees 192.88.99.6");
    } finally {
      machines.host(3).removeStandIn("nft");
      machines.host(3).close();
      machines.start(3);
      awaitProxies(3);
    }
  }
}
