package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.agent.core.network.Shop;
import dev.waggle.agent.os.Programs;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The three machines of the {@link Shop}, and {@code host9}: a client and their nameserver. */
final class ShopMachines implements AutoCloseable {
  static final List<Integer> ALL = List.of(1, 2, 3);

  /** A LAN computer's addresses inside overlays: two unused, a task's, a gateway's, a VIP. */
  static final List<String> DESKS =
      List.of("10.200.1.77", "10.200.0.77", "10.200.1.11", "10.200.0.1", "10.200.1.6");

  private final Map<Integer, MeshHost> hosts = new TreeMap<>();
  private final Path directory;
  private final Namespaces world;

  ShopMachines(Path directory) {
    assumeTrue(
        Stream.of(
                    "nft",
                    "conntrack",
                    "dnsmasq",
                    "wg",
                    "wireguard-go",
                    "iptables",
                    "python3",
                    "unshare")
                .allMatch(one -> Programs.find(one).isPresent())
            && Programs.run("unshare --net true").succeeded(),
        "needs root, nftables, conntrack, dnsmasq-base, wireguard-tools, wireguard-go, iptables, python3");
    this.directory = directory;
    this.world = new Namespaces();
  }

  void powerOn() throws IOException {
    List.of(1, 2, 3, 9).forEach(world::machine);
    world.desk(DESKS, List.of("host1", "host2", "host3"));
    world.project("host1", MeshHost.PROJECT);
    world.sh("host3", "sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2");
    world.sh("host2", "sysctl -qw net.ipv4.conf.all.arp_filter=1");
    world.sh(
        "host9",
        "dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --pid-file= --address=/#/10.71.0.9"
            + " --bind-interfaces --listen-address=10.71.0.9");
    for (int machine : ALL) {
      start(machine);
    }
    ALL.forEach(this::boot);
  }

  Namespaces world() {
    return world;
  }

  MeshHost host(int machine) {
    return hosts.get(machine);
  }

  /** Starts the mesh of a machine in a new JVM. */
  void start(int machine) throws IOException {
    hosts.put(
        machine, new MeshHost(world.name("host" + machine), directory.resolve("host" + machine)));
    assertThat(host(machine).tunnelKey()).hasSize(44);
  }

  /** Makes the networks of a machine, and plugs its tasks in. */
  void boot(int machine) {
    boot(machine, Shop.TABLE);
  }

  void boot(int machine, NetworkTable table) {
    assertThat(apply(machine, table, true)).isEmpty();
    table.members().stream()
        .filter(member -> member.node().equals(Shop.node(machine)))
        .forEach(member -> world.plug(member, "host" + machine));
    assertThat(apply(machine, table, true)).isEmpty();
  }

  /** Applies the table on a machine and returns the problems that it reports. */
  String apply(int machine, NetworkTable table, boolean repair) {
    List<NodeRow> keyed =
        table.nodes().stream()
            .map(node -> node.withTunnelKey(Optional.of(host(node.number()).tunnelKey())))
            .toList();
    return host(machine).apply(Shop.desired(machine, table.withNodes(keyed)), repair);
  }

  /** Sends a DNS query from a task to its gateway. */
  String dig(String task, String question) {
    return world.peer(
        task,
        "dig "
            + Namespaces.gateway(Shop.member(Shop.TABLE, task).addresses().getFirst())
            + " "
            + question);
  }

  @Override
  public void close() {
    hosts.values().forEach(MeshHost::close);
    world.close();
  }
}
