package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.core.network.DnsClients;
import dev.waggle.agent.core.network.DnsClients.Client;
import dev.waggle.agent.core.network.DnsClients.NetworkAddress;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.agent.os.Programs;
import dev.waggle.model.id.ServiceId;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.ServiceRow;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** DNS tests for {@code host1} of the {@link ShopMachines}, mostly with a fake engine. */
final class NameScenes {
  private static final Duration BUDGET = Duration.ofSeconds(30);
  private static final String FILES = "cd /run/waggle-networks/$(stat -Lc %i /proc/self/ns/net); ";

  private final ShopMachines machines;
  private final Namespaces world;

  NameScenes(ShopMachines machines) {
    this.machines = machines;
    this.world = machines.world();
  }

  void refusals() throws IOException {
    Client old = Client.of(Shop.member(Shop.TABLE, "web1"));
    Client ofOlderVersion =
        new Client(
            old.id(), true, 1, old.places(), List.of("10.200.1.1"), false, List.of(), Map.of());
    besideEngine(
        List.of(ofOlderVersion),
        () -> {
          assertThat(dig("bank.example A")).isEqualTo("NOERROR 10.200.2.16");
          for (String query : List.of("web AAAA", "web MX", "bank.example AAAA", "web AAAA tcp")) {
            assertThat(dig(query)).as(query).isEqualTo("NOERROR");
          }
          for (String query : List.of("bank.example TXT", "nas A", "far.example A", "x.web AAAA")) {
            assertThat(dig(query)).as(query).isEqualTo("REFUSED");
          }
          assertThat(machines.dig("web1", "far.example A")).isEqualTo("NOERROR 10.71.0.9");
        });
  }

  void largeNetwork() throws IOException {
    besideEngine(
        List.of(),
        () -> {
          NetworkTable large = withAliases(Shop.TABLE, "alias");
          assertThat(machines.apply(1, large, false)).isEmpty();
          await().atMost(BUDGET).until(() -> dig("alias999 A").equals("NOERROR 10.200.1.14"));
          assertThat(dig("db A")).isEqualTo("NOERROR 10.200.2.3");
          assertThat(machines.dig("web1", "db A")).isEqualTo("NOERROR 10.200.1.3");
          assertThat(dig("alias7 AAAA tcp")).isEqualTo("NOERROR");
          assertThat(dig("nas A")).isEqualTo("REFUSED");
          assertThat(dig("14.1.200.10.in-addr.arpa PTR")).isEqualTo("NOERROR blogdb.front");
          assertThat(world.sh("host1", FILES + "grep -rl alias999 names-*").lines()).hasSize(1);
          List<String> before = files();

          NetworkTable less =
              Shop.with(large, "web2", row -> row.withTrafficState(MemberRow.TrafficState.LEAVING));
          awaitAnswer(less, "tasks.web A", "NOERROR 10.200.1.11");
          assertThat(files().stream().filter(file -> !before.contains(file)))
              .singleElement()
              .asString()
              .contains(".parts/");

          // A change this large is loaded by a signal to dnsmasq.
          awaitAnswer(withAliases(Shop.TABLE, "other"), "other999 A", "NOERROR 10.200.1.14");
          assertThat(dig("alias999 A")).isEqualTo("REFUSED");

          // dnsmasq notices a small file without a signal.
          NetworkTable moved = withWeb2At(withAliases(Shop.TABLE, "other"), "10.200.1.112");
          awaitAnswer(moved, "web2 A", "NOERROR 10.200.1.112");
          awaitAnswer(
              moved.apply(NetworkTable.EMPTY, List.of(Shop.id("web2"))), "web2 A", "REFUSED");
        });
  }

  void namesDuringChanges() throws IOException {
    besideEngine(
        List.of(),
        () -> {
          NetworkTable large = withAliases(Shop.TABLE, "alias");
          ServiceRow rival =
              new ServiceRow(
                  new ServiceId(Shop.id("rival")),
                  "blog_web",
                  Optional.of("blog"),
                  true,
                  List.of(
                      new ServiceRow.Presence(
                          Shop.FRONT.id(), Optional.of("10.200.1.100"), List.of("web"))),
                  List.of(),
                  List.of());
          NetworkTable one = withWeb2At(large, "10.200.1.112");
          NetworkTable other =
              withWeb2At(large, "10.200.1.200")
                  .apply(NetworkTable.EMPTY.withServices(List.of(rival)), List.of());
          awaitAnswer(one, "web2 A", "NOERROR 10.200.1.112");
          world.peer("web1", "watch 10.200.1.1 web A");
          world.peer("shopdb", "watch 10.200.1.1 web2 A");

          for (NetworkTable table : List.of(other, one, other, one)) {
            assertThat(machines.apply(1, table, false)).isEmpty();
          }

          String ofOwnStack = world.peer("web1", "watched");
          String ofMoved = world.peer("shopdb", "watched");
          assertThat(List.of(ofOwnStack, ofMoved.replaceAll("( 10.200.1.(112|200))+", " web2")))
              .satisfiesExactly(
                  own -> assertThat(own).isEqualTo("NOERROR 10.200.1.2"),
                  moved -> assertThat(moved.split(",")).containsOnly("NOERROR web2"));
        });
  }

  private static NetworkTable withWeb2At(NetworkTable table, String ip) {
    return Shop.with(
        table,
        "web2",
        row -> row.withAddresses(List.of(MemberRow.Address.of(Shop.FRONT.id(), ip))));
  }

  void dnsRedirect() throws IOException {
    MemberRow late =
        Shop.member(Shop.TABLE, "web1")
            .withNames(List.of("late"))
            .withAddresses(List.of(MemberRow.Address.of(Shop.FRONT.id(), "10.200.1.77")));
    world.plug(late, "host1");
    // Imitates the engine's resolver, which listens on an arbitrary port behind a DNAT rule.
    world.sh(
        "late",
        """
        dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --pid-file= --address=/#/192.0.2.11 \\
          --bind-interfaces --listen-address=127.0.0.11 --port=40053
        iptables -t nat -A OUTPUT -d 127.0.0.11 -p udp --dport 53 -j DNAT --to 127.0.0.11:40053
        """);
    Client client =
        new Client(
            "late",
            false,
            world.pid("late"),
            List.of(new NetworkAddress(Shop.FRONT.id(), Optional.of("10.200.1.77"))),
            List.of(),
            true,
            List.of("db"),
            Map.of());
    besideEngine(
        List.of(client),
        () -> {
          for (String protocol : List.of("udp", "tcp")) {
            assertThat(world.peer("late", "dig 127.0.0.11 web A " + protocol))
                .isEqualTo("NOERROR 10.200.1.2");
            for (String name : List.of("db", "cache", "far.example")) {
              assertThat(world.peer("late", "dig 127.0.0.11 " + name + " A " + protocol))
                  .as(name)
                  .isEqualTo("NOERROR 192.0.2.11");
            }
          }
          assertThat(world.peer("late", "dig 10.200.1.1 far.example A")).isEqualTo("REFUSED");
        });
    assertThat(world.peer("late", "dig 127.0.0.11 web A")).isEqualTo("NOERROR 192.0.2.11");
    assertThat(world.sh("late", "cat /proc/sys/net/ipv4/conf/*/route_localnet"))
        .doesNotContain("1");
  }

  void upgrade() throws IOException {
    MeshHost host = machines.host(1);
    String copy = "'" + host.standInFile("dnsmasq") + "'";
    String install = "cp --remove-destination %s " + copy;
    host.sh(install.formatted(Programs.path("dnsmasq")));
    try {
      world.kill("host1", "dnsmasq");
      await().atMost(BUDGET).until(() -> programs().isEmpty());
      assertThat(machines.apply(1, Shop.TABLE, true)).isEmpty();
      List<String> before = programs();
      world.peer("web1", "watch_anew 10.200.1.1 web A");

      host.sh(install.formatted("/bin/false"));
      assertThat(machines.apply(1, Shop.TABLE, true)).contains("the new dnsmasq does not start");
      assertThat(programs()).hasSameSizeAs(before).allMatch(file -> file.endsWith("(deleted)"));

      for (int upgrade = 0; upgrade < 2; upgrade++) {
        host.sh(install.formatted(Programs.path("dnsmasq")));
        await()
            .atMost(BUDGET)
            .untilAsserted(() -> {
              assertThat(machines.apply(1, Shop.TABLE, true)).isEmpty();
              assertThat(programs()).isEqualTo(before);
            });
      }
      assertThat(world.peer("web1", "watched")).isEqualTo("NOERROR 10.200.1.2");
    } finally {
      // Not deleted: the resolvers would be replaced during another test.
      host.sh("mv " + copy + " " + copy + ".old");
    }
  }

  /** Returns the executable of each resolver process. */
  private List<String> programs() {
    return world
        .sh("host1", FILES + "for p in $(cat names-*.pid); do readlink /proc/$p/exe || :; done")
        .lines()
        .toList();
  }

  void unknownSenders() {
    String port =
        world.sh("host1", FILES + "ls names-*.pid | sed -n '1s/.*-\\([0-9]*\\).pid/\\1/p'");
    String open = "open direct tcp 169.254.187.2 " + port;
    assertThat(world.peer("host1", open)).isEqualTo("silence");
    assertThat(world.peer("web1", open)).isEqualTo("silence");
    assertThat(world.sh("host1", FILES + "stat -c %a names-*.hosts names-*.servers").lines())
        .containsOnly("600");
    // The address of a task with external access, on the bridge of an internal network.
    assertThat(world.sh("host1", "nft list map ip waggle askers").replaceAll("\\s+", " "))
        .contains("\"wb-front0000000\" . 10.200.1.11 . 10.200.1.1 ")
        .doesNotContain("\"wb-back00000000\" . 10.200.1.11 ");
  }

  private void awaitAnswer(NetworkTable table, String query, String answer) {
    assertThat(machines.apply(1, table, false)).isEmpty();
    await().atMost(BUDGET).untilAsserted(() -> assertThat(dig(query)).isEqualTo(answer));
  }

  private String dig(String query) {
    return machines.dig("shopdb", query);
  }

  private List<String> files() {
    return world.sh("host1", FILES + "find names-* -type f -printf '%p %T@\\n'").lines().toList();
  }

  private static NetworkTable withAliases(NetworkTable table, String prefix) {

    return Shop.with(
        table,
        "blogdb",
        row -> {
          List<MemberRow.Address> addresses = new ArrayList<>(row.addresses());
          MemberRow.Address front = addresses.getFirst();
          List<String> aliases = IntStream.range(0, 1000).mapToObj(i -> prefix + i).toList();
          addresses.set(
              0, new MemberRow.Address(front.network(), front.ip(), front.mac(), aliases));
          return row.withAddresses(addresses);
        });
  }

  private void besideEngine(List<Client> containers, Runnable scene) throws IOException {
    setDnsClients(Optional.of(new DnsClients(List.of(), containers)));
    try {
      scene.run();
    } finally {
      setDnsClients(Optional.empty());
    }
  }

  private void setDnsClients(Optional<DnsClients> clients) throws IOException {
    machines.host(1).setDnsClients(clients);
    machines.host(1).engine(MeshHost.Step.REFRESH, Shop.desired(1, Shop.TABLE));
    assertThat(machines.apply(1, Shop.TABLE, false)).isEmpty();
  }
}
