package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.core.mesh.MeshContract;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MemberRow.TrafficState;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.ServiceRow;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the mesh contract and kernel-specific tests on three hosts made of network namespaces. */
class KernelMeshIT extends MeshContract implements KernelBorders {
  private static final Duration BUDGET = Duration.ofSeconds(60);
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

  @Override
  public ShopMachines machines() {
    return machines;
  }

  @Override
  protected void applyTable(NetworkTable table) {
    ShopMachines.ALL.forEach(
        machine -> assertThat(machines.apply(machine, table, false)).isEmpty());
  }

  @Override
  protected void run(MemberRow... tasks) {
    for (MemberRow task : tasks) {
      world.plug(task, "host" + task.node().value().charAt("node".length()));
    }
    ShopMachines.ALL.forEach(
        machine -> assertThat(machines.apply(machine, Shop.enlarged(), true)).isEmpty());
  }

  @Override
  protected Set<String> ask(String from, String address, int port) {
    String command = "ask " + address + " " + port;
    String first = world.peer(from, command);
    return new HashSet<>(List.of(first, first.equals(SILENCE) ? first : world.peer(from, command)));
  }

  @Override
  protected List<String> resolve(String task, String name) {
    String answer = machines.dig(task, name + " A");
    assertThat(answer).matches("(NOERROR|NXDOMAIN).*");
    // The external nameserver resolves every name to its own address.
    return Stream.of(answer.split(" ")).skip(1).filter(ip -> !ip.equals("10.71.0.9")).toList();
  }

  @Test
  void a_plain_process_gets_single_words_from_outside_but_no_known_name() {
    assertThat(machines.dig("shopdb", "web A tcp")).isEqualTo("NOERROR 10.200.1.2");
    for (String question : List.of("web AAAA", "web MX", "tasks.web AAAA", "bank.example MX")) {
      assertThat(machines.dig("shopdb", question)).as(question).isEqualTo("NOERROR");
    }
    assertThat(machines.dig("shopdb", "nas A")).isEqualTo("NOERROR 10.71.0.9");
    assertThat(machines.dig("shopdb", "12.1.200.10.in-addr.arpa PTR"))
        .isEqualTo("NOERROR web2.front");
    assertThat(machines.dig("shopdb", "99.1.200.10.in-addr.arpa PTR")).isEqualTo("NXDOMAIN");
  }

  @Test
  void a_container_is_refused_all_but_the_swarms_addresses() throws IOException {
    new NameScenes(machines).refusals();
  }

  @Test
  void a_large_network_is_loaded_once_and_a_change_rewrites_one_file() throws IOException {
    new NameScenes(machines).largeNetwork();
  }

  @Test
  void while_a_large_network_changes_a_name_is_neither_unknown_nor_another_stacks()
      throws IOException {
    new NameScenes(machines).namesDuringChanges();
  }

  @Test
  void a_container_that_was_connected_later_has_the_swarms_names_and_its_engines()
      throws IOException {
    new NameScenes(machines).dnsRedirect();
  }

  @Test
  void names_are_closed_to_the_hosts_users_and_to_other_networks() {
    new NameScenes(machines).unknownSenders();
  }

  @Test
  void an_upgraded_dnsmasq_takes_over_and_no_lookup_is_lost() throws IOException {
    new NameScenes(machines).upgrade();
  }

  @Test
  void the_world_and_its_names_are_open_to_all_but_internal_networks() {
    for (String name : List.of("far.example", "www.bank.example", "shop.web")) {
      assertThat(machines.dig("shopdb", name + " A")).as(name).isEqualTo("NOERROR 10.71.0.9");
    }
    assertThat(ask("web2", "10.71.0.9", 80)).containsOnly("host9 sees 10.71.0.2");
    assertThat(machines.dig("vault1", "far.example A")).isEqualTo("REFUSED");
    assertThat(ask("vault1", "10.71.0.9", 80)).containsOnly(SILENCE);
  }

  @Test
  void one_source_port_towards_all_machines_makes_as_many_connections_to_one_task() {
    applyTable(Shop.with("web1", TrafficState.LEAVING));
    for (int asked = 1; asked <= 3; asked++) {
      assertThat(
              world.peer(
                  "host9", "open same%1$d tcp 10.71.0.%1$d 8080 10.71.0.9 20000".formatted(asked)))
          .isEqualTo("web2 sees 10.71.0.9");
    }
    for (int asked = 1; asked <= 3; asked++) {
      assertThat(world.peer("host9", "again same" + asked)).isEqualTo("web2 sees 10.71.0.9");
    }
  }

  @Test
  void a_machine_reaches_its_own_task_through_another_one_from_any_of_its_addresses() {
    applyTable(Shop.with("web1", TrafficState.LEAVING));

    assertThat(world.peer("host2", "open second tcp 10.71.0.3 8080 10.71.0.102 0"))
        .isEqualTo("web2 sees 10.71.0.3");
  }

  @Test
  void an_open_connection_outlasts_the_hosts_idle_limit_its_tasks_leaving_and_the_node()
      throws Exception {
    ShopMachines.ALL.forEach(machine ->
        world.sh(
            "host" + machine, "sysctl -qw net.netfilter.nf_conntrack_tcp_timeout_established=1"));
    applyTable(Shop.with("web1", TrafficState.LEAVING));
    assertThat(world.peer("host9", "open kept tcp 10.71.0.3 8080")).startsWith("web2");
    assertThat(world.peer("blogdb", "open kept tcp 10.200.1.2 80")).startsWith("web2");

    machines.host(3).close();
    assertThat(resolve("blogdb", "web")).containsOnly("10.200.1.2");
    machines.start(3);
    applyTable(Shop.with("web2", TrafficState.LEAVING));
    assertThat(world.peer("host9", "again kept")).startsWith("web2");
    Thread.sleep(2_000);

    assertThat(world.peer("host9", "again kept 1000000")).startsWith("web2");
    assertThat(world.peer("blogdb", "again kept 1000000")).startsWith("web2");
  }

  @Test
  void a_sender_of_udp_moves_on_when_its_task_is_gone_also_after_the_last_one() {
    NetworkTable one = Shop.with("web1", TrafficState.LEAVING);
    applyTable(one);
    assertThat(world.peer("host9", "open flow udp 10.71.0.3 8080"))
        .isEqualTo("web2 sees 10.71.0.9");
    assertThat(world.peer("blogdb", "open flow udp 10.200.1.2 80")).startsWith("web2");

    applyTable(one.apply(NetworkTable.EMPTY, List.of(Shop.id("web2"))));
    assertThat(world.peer("host9", "again flow")).isEqualTo(REFUSED);
    applyTable(Shop.with("web2", TrafficState.LEAVING));

    assertThat(world.peer("host9", "again flow")).startsWith("web1");
    assertThat(world.peer("blogdb", "again flow")).startsWith("web1");
  }

  /** Clients behind a proxy or a NAT soon use a source port again. */
  @Test
  void a_connect_that_a_dead_task_never_answered_does_not_tie_its_source_port_to_that_task() {
    String byPort = "open tied tcp 10.71.0.3 8080 10.71.0.9 20001";
    String byVip = "open tied tcp 10.200.1.2 80 0.0.0.0 20001";
    applyTable(Shop.with("web1", TrafficState.LEAVING));
    whileSilent(
        "web2",
        () -> {
          assertThat(world.peer("host9", byPort)).isEqualTo(SILENCE);
          assertThat(world.peer("blogdb", byVip)).isEqualTo(SILENCE);

          applyTable(Shop.with("web2", TrafficState.LEAVING));

          await().atMost(BUDGET).until(() -> world.peer("host9", byPort).startsWith("web1"));
          await().atMost(BUDGET).until(() -> world.peer("blogdb", byVip).startsWith("web1"));
        });
  }

  @Test
  void a_connection_to_a_task_that_has_ended_without_closing_it_is_reset() {
    applyTable(Shop.with("web1", TrafficState.LEAVING));
    assertThat(world.peer("host9", "open left tcp 10.71.0.3 8080")).startsWith("web2");
    assertThat(world.peer("blogdb", "open left tcp 10.200.1.2 80")).startsWith("web2");
    whileSilent(
        "web2",
        () -> {
          applyTable(Shop.TABLE.apply(NetworkTable.EMPTY, List.of(Shop.id("web2"))));

          assertThat(world.peer("host9", "again left")).isEqualTo("ECONNRESET");
          // The node aborts its own container's socket, if the kernel can.
          assertThat(world.peer("blogdb", "again left")).isIn("ECONNABORTED", "ECONNRESET");
        });
  }

  /** Drops all packets to the task during {@code scene}, as if its machine had lost power. */
  private static void whileSilent(String task, Runnable scene) {
    world.sh(
        task,
        "nft 'add table ip off; add chain ip off in { type filter hook input priority 0; policy drop; }'");
    try {
      scene.run();
    } finally {
      world.sh(task, "nft delete table ip off");
    }
  }

  @Test
  void a_port_of_the_host_is_said_and_not_stolen_and_a_published_one_is_not_given_away() {
    ServiceRow greedy =
        Shop.TABLE.services().getFirst().withPorts(List.of(new MeshPort(PortProtocol.TCP, 80, 80)));

    assertThat(
            machines.apply(
                1,
                Shop.TABLE.apply(NetworkTable.EMPTY.withServices(List.of(greedy)), List.of()),
                false))
        .startsWith("port 80/tcp is used by another program");
    assertThat(ask("host9", "10.71.0.1", 80)).containsOnly("host1 sees 10.71.0.9");
    assertThat(world.peer("host1", "serve 8080")).isEqualTo("EADDRINUSE");
  }

  @Test
  void a_standalone_container_has_names_and_is_reached_before_anybody_is_told_of_it() {
    world.plug(standalone("early", MemberRow.Address.of(Shop.FRONT.id(), "10.200.1.249")), "host3");

    assertThat(world.peer("early", "dig 10.200.1.1 db A").split(" "))
        .containsOnly("NOERROR", "10.200.1.3", "10.200.1.4");
    assertThat(ask("web1", "10.200.1.249", 80)).containsOnly("early sees 10.200.1.11");
  }

  @Test
  void nobody_needs_to_know_a_standalone_containers_random_mac_address_and_it_may_change() {
    for (String mac : List.of("6a:01:02:03:04:05", "6a:01:02:03:04:06")) {
      world.plug(
          standalone(
              "dice",
              new MemberRow.Address(Shop.FRONT.id(), "10.200.1.250", Optional.of(mac), List.of())),
          "host3");
      // Has the effect of the gratuitous ARP that an engine sends for a new container.
      world.sh("host3", "ip neigh flush to 10.200.1.250");
      assertThat(ask("web1", "10.200.1.250", 80)).containsOnly("dice sees 10.200.1.11");
      assertThat(ask("dice", "10.200.1.2", 80))
          .containsOnly("web1 sees 10.200.1.250", "web2 sees 10.200.1.250");
    }
  }

  @Test
  void an_encrypted_network_sends_and_takes_nothing_in_the_clear() {
    world.sh(
        "host1",
        "nft 'add table ip spy; add chain ip spy in { type filter hook prerouting priority -400; }; add rule ip spy in iifname eth0 udp dport 4790 counter'");
    an_encrypted_network_carries_connections();
    world.sh(
        "host3",
        "nft flush ruleset; ip route add default via 10.71.0.1; ip address add 198.19.0.3/32 dev lo; ip link set "
            + Devices.tunnel(Shop.node(3))
            + " down");

    assertThat(ask("blogdb", "10.200.3.13", 80)).containsOnly(SILENCE);
    assertThat(world.sh("host1", "nft list table ip spy")).contains("counter packets 0 ");
    world.peer("host9", "open plain udp 10.71.0.1 4790");
    assertThat(world.sh("host1", "nft list chain ip waggle nobody")).contains("counter packets 1 ");

    world.sh("host3", "ip route del default; ip address del 198.19.0.3/32 dev lo");
    machines.apply(3, Shop.TABLE, true);
    allWorks();
  }

  @Test
  void a_check_of_a_sound_host_changes_nothing() {
    String all =
        "nft -a -s list table ip waggle; ip -o link | cut -d : -f 1,2; ip rule; iptables -S";
    for (int machine : ShopMachines.ALL) {
      String before = world.sh("host" + machine, all);

      assertThat(machines.apply(machine, Shop.TABLE, true)).isEmpty();
      assertThat(world.sh("host" + machine, all)).isEqualTo(before);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nft flush ruleset; iptables -P FORWARD DROP",
        "nft flush chain ip waggle p-tcp-8080",
        "nft flush map bridge waggle asked",
        "iptables -F",
        "ip link del wx-ingress00000",
        "ip link set wx-front0000000 down",
        "ip neigh flush nud permanent",
        "ip rule del pref 5187; ip rule del pref 5188; ip rule del pref 40187",
        "nft delete table arp waggle",
        "ip address flush dev wb-front0000000",
        "ip route flush table all proto 187",
        "sysctl -qw net.ipv4.ip_forward=0"
      })
  void what_somebody_took_away_is_back_after_a_check(String damage) {
    world.sh("host1", damage);

    machines.apply(1, Shop.TABLE, true);

    allWorks();
  }

  @Test
  void a_leave_takes_everything_away_and_after_a_reboot_all_is_made_anew() throws IOException {
    world.sh("host2", "for one in web2i web2f vpn1i vault1b; do ip link del $one; done");
    assertThat(machines.apply(2, NetworkTable.EMPTY, true)).isEmpty();
    await()
        .atMost(BUDGET)
        .untilAsserted(() ->
            assertThat(
                    world.sh("host2", "ip link; ip rule; nft list tables; iptables -S; ss -lnup"))
                .doesNotContain("wb-", "wx-", "wt-", "lookup 18", "waggle", "dnsmasq"));

    machines.host(2).close();
    machines.start(2);
    machines.boot(2);

    allWorks();
  }

  @Test
  void waggle_clean_takes_everything_off_a_host_whose_node_has_stopped(@TempDir Path data)
      throws IOException {
    String clean =
        "%s clean --data-dir %2$s --engine unix://%2$s/none.sock 2>&1 || true"
            .formatted(Path.of("../bin/waggle").toAbsolutePath(), data);
    assertThat(world.sh("host2", clean)).contains("a node runs on this host");
    machines.host(2).close();

    assertThat(world.sh("host2", clean)).contains("this host is clean");

    await()
        .atMost(BUDGET)
        .untilAsserted(() ->
            assertThat(
                    world.sh("host2", "ip link; ip rule; nft list tables; iptables -S; ss -lnup"))
                .doesNotContain("wb-", "wx-", "wt-", "lookup 18", "waggle", "dnsmasq"));
    assertThat(world.sh("host2", "cd /proc/sys/net/ipv4/conf; cat all/arp_filter eth0/arp_filter"))
        .isEqualTo("1\n0");
    machines.start(2);
    machines.boot(2);
    allWorks();
  }

  @Test
  void a_resolver_that_was_killed_is_started_again() {
    world.kill("host3", "dnsmasq");

    await()
        .atMost(BUDGET)
        .untilAsserted(() -> {
          machines.apply(3, Shop.TABLE, true);
          names_stand_for_virtual_addresses_and_tasks();
        });
  }

  private void allWorks() {
    await()
        .atMost(BUDGET)
        .untilAsserted(() -> {
          every_machine_answers_on_a_published_port_and_the_task_sees_the_client();
          a_virtual_address_leads_to_the_tasks_in_turn();
          an_encrypted_network_carries_connections();
          names_stand_for_virtual_addresses_and_tasks();
        });
  }

  private static MemberRow standalone(String name, MemberRow.Address address) {
    return new MemberRow(
        name,
        Optional.empty(),
        Shop.node(3),
        TrafficState.SERVING,
        List.of(address),
        List.of(name),
        List.of(),
        List.of());
  }
}
