package dev.waggle.agent.core.mesh;

import static dev.waggle.agent.core.mesh.MeshRules.ANY_BRIDGE;
import static dev.waggle.agent.core.mesh.MeshRules.ANY_VXLAN;

import dev.waggle.agent.core.network.Devices;
import dev.waggle.model.id.NetworkId;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NodeRow;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The rules of the VXLAN ports. VXLAN has no authentication: whoever gets a datagram to that port
 * is inside any network. So only the kernels of the swarm's machines may send one.
 */
final class DataPathRules {
  private static final String ANY_TUNNEL = '"' + Devices.TUNNELS + "*\"";

  /** The VNI in a datagram. Other VXLAN devices of the host may share the port. */
  private static final String VNI = "@th,96,24 ";

  private final MeshPlan plan;
  private final RuleTable ip;

  /** The table for the address family of the data path. Inside the tunnel all is IPv4. */
  private final RuleTable outer;

  DataPathRules(MeshPlan plan, RuleTable ip, RuleTable outer) {
    this.outer = outer;
    this.plan = plan;
    this.ip = ip;
  }

  void write(RuleTable bridge) {
    Consumer<String> machines = outer.set("machines", "type " + outer.addressType());
    for (NodeRow other : plan.machines().others()) {
      machines.accept(other.address());
      other.otherAddresses().stream().filter(outer::matchesFamily).forEach(machines);
    }
    ip.object("counter " + TunnelCheck.ARRIVED + " { }");
    ip.object("counter " + TunnelCheck.PASSED + " { }");
    // This also clears the frame's routing marks, which must not apply to the outer datagram.
    bridge.rules("wrap", "oifname " + ANY_VXLAN + " meta mark set " + Marks.FRAME);
    byPort(false).forEach(this::addPlainRules);
    byPort(true).forEach(this::addEncryptedRules);
    ip.rules(
        MeshRules.INPUT_CHAIN,
        "iifname " + ANY_TUNNEL + " tcp flags & (syn | ack) == syn reject with tcp reset");
    ip.rules("guard", "oifname " + ANY_TUNNEL + " drop");
  }

  private void addPlainRules(int port, List<NetworkRow> networks) {
    String datagram = "udp dport " + port + " ";
    String frame = datagram + VNI + vnis(networks) + " ";
    // The receiver may have networks that this machine does not know, so any VNI counts. A
    // container can forge a machine's source address.
    String toMachine = outer.family() + " daddr @machines ";
    String fromUnknownHost = outer.family() + " saddr != @machines ";
    for (String inside : List.of(ANY_BRIDGE, "@engine")) {
      outer.rules(
          "first",
          datagram + "iifname " + inside + " " + toMachine + "drop",
          datagram + "iifname " + inside + " fib daddr type != unicast drop");
    }
    outer.rules("first", datagram + "fib daddr type local notrack");
    outer.rules("guard", datagram + toMachine + fromUnknownHost + "drop");
    outer.rules(MeshRules.INPUT_CHAIN, frame + fromUnknownHost + "drop");
    filterOutgoing(outer, frame + toMachine, datagram + toMachine);
  }

  private void addEncryptedRules(int port, List<NetworkRow> networks) {
    String datagram = "udp dport " + port + " ";
    String tunnelled = datagram + "iifname " + ANY_TUNNEL;
    ip.rules("first", tunnelled + " counter name " + TunnelCheck.ARRIVED + " notrack");
    ip.rules("last", tunnelled + " counter name " + TunnelCheck.PASSED);
    ip.rules(MeshRules.INPUT_CHAIN, datagram + "iifname != " + ANY_TUNNEL + " counter drop");
    Map<NetworkId, Set<String>> senders = plan.endpoints().senders();
    // WireGuard vouches for the source address. A machine sends only into its own networks.
    ip.rules(MeshRules.INPUT_CHAIN, tunnelled + " jump tunnelled-" + port);
    for (NetworkRow network : networks) {
      Set<String> allowed = senders.getOrDefault(network.id(), Set.of());
      ip.rules(
          "tunnelled-" + port,
          VNI
              + network.vni()
              + (allowed.isEmpty() ? "" : " ip saddr != { " + String.join(", ", allowed) + " }")
              + " drop");
    }
    String outgoing = datagram + "oifname " + ANY_TUNNEL + " ";
    filterOutgoing(ip, outgoing + VNI + vnis(networks) + " ", outgoing);
  }

  /**
   * Filters outgoing VXLAN datagrams, because any user of the host could forge them.
   *
   * @param ours matches a frame of one of this machine's networks
   * @param any matches each datagram
   */
  private static void filterOutgoing(RuleTable table, String ours, String any) {
    String unmarked = "meta mark & " + Marks.FRAME + " == 0 ";
    table.rules(
        "firstout",
        ours + unmarked + "drop",
        any + unmarked + "meta skuid != 0 drop",
        any + "notrack");
  }

  private Map<Integer, List<NetworkRow>> byPort(boolean encrypted) {
    return plan.networks().stream()
        .filter(network -> network.encrypted() == encrypted)
        .collect(Collectors.groupingBy(MeshDevices::port, TreeMap::new, Collectors.toList()));
  }

  private static String vnis(List<NetworkRow> networks) {
    return networks.stream()
        .map(network -> String.valueOf(network.vni()))
        .collect(Collectors.joining(", ", "{ ", " }"));
  }
}
