package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.mesh.MeshPlan.Neighbour;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NodeRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Devices and neighbours of the mesh on one host: as they should be, or as they were found.
 *
 * @param bridges the MAC address of each bridge that hands its frames to the firewall, by name
 * @param vxlans by name
 * @param arp from a device and an IP address to a MAC address
 * @param fdb from a device and a MAC address to the machine that has it, as {@code bridge fdb} says
 *     it after {@code dst}
 * @param returnBridge the bridge of the return route, for replies to other machines' clients
 */
public record MeshDevices(
    Map<String, String> bridges,
    Map<String, Vxlan> vxlans,
    Map<DeviceAddress, String> arp,
    Map<DeviceAddress, String> fdb,
    Optional<String> returnBridge) {
  public static final MeshDevices NOTHING =
      new MeshDevices(Map.of(), Map.of(), Map.of(), Map.of(), Optional.empty());

  /** The protocol number of Waggle's routes, and the table number of the return route. */
  public static final String ROUTES = "187";

  /** The host's only address on the bridges. Connections to a gateway are translated to it. */
  public static final String HOST = "169.254.187.2";

  /** A placeholder next hop for replies. A rule sets the MAC of the machine the client called. */
  public static final String RETURN_HOP = "169.254.187.1";

  public static final String RETURN_MAC = "02:57:ff:ff:ff:ff";

  /** An address on a device. */
  public record DeviceAddress(String device, String address) {}

  /**
   * The settings that are fixed when a VXLAN device is created.
   *
   * @param local the source of its packets; empty for the kernel's choice
   * @param tunnel its lower device, with which the kernel deletes it
   */
  public record VxlanSettings(int vni, int port, Optional<String> local, Optional<String> tunnel) {
    private static final Pattern OPTIONS =
        Pattern.compile("id ([0-9]{1,8}) dstport ([0-9]{1,5})(?: local (\\S+))?(?: dev (\\S+))?");

    /**
     * Returns the options for {@code ip link add}. They are also stored as the device's alias:
     * Ubuntu's {@code ip} crashes when it is asked for the details of a VXLAN device.
     */
    String options() {
      return "id "
          + vni
          + " dstport "
          + port
          + local.map(" local "::concat).orElse("")
          + tunnel.map(" dev "::concat).orElse("");
    }

    /** Parses the options from a device's alias; empty if it has none. */
    public static Optional<VxlanSettings> ofAlias(String alias) {
      Matcher parts = OPTIONS.matcher(alias);
      return parts.matches()
          ? Optional.of(
              new VxlanSettings(
                  Integer.parseInt(parts.group(1)),
                  Integer.parseInt(parts.group(2)),
                  Optional.ofNullable(parts.group(3)),
                  Optional.ofNullable(parts.group(4))))
          : Optional.empty();
    }
  }

  /**
   * @param shape empty for a device without an alias, which is replaced
   * @param bridge the device's master; empty if it has none or is down
   */
  public record Vxlan(Optional<VxlanSettings> shape, int mtu, Optional<String> bridge) {}

  /**
   * Returns the devices that a plan needs.
   *
   * @param ownsAddress whether a device of this host has the address of its data path
   * @param tunnel the device of encrypted networks; without it they reach no other machine
   */
  public static MeshDevices of(MeshPlan plan, boolean ownsAddress, Optional<String> tunnel) {
    return of(plan, ownsAddress, tunnel, plan.endpoints().neighbours().items().toList());
  }

  /** Returns the devices with the entries of only these neighbours. */
  static MeshDevices of(
      MeshPlan plan, boolean ownsAddress, Optional<String> tunnel, List<Neighbour> neighbours) {
    NodeRow here = plan.machines().here();
    // The source also tells the kernel the family of the device.
    Optional<String> anySource = plan.machines().hasIpv6() ? Optional.of("::") : Optional.empty();
    Map<String, String> bridges = new HashMap<>();
    Map<String, Vxlan> vxlans = new HashMap<>();
    Map<NetworkId, String> devices = new HashMap<>();
    Map<NetworkId, String> viaSuffixes = new HashMap<>();
    for (NetworkRow network : plan.networks()) {
      String bridge = Devices.bridge(network.id());
      bridges.put(bridge, Machines.mac(here));
      // A machine that is alone opens no port for others.
      if (!plan.machines().others().isEmpty() && (!network.encrypted() || tunnel.isPresent())) {
        VxlanSettings shape =
            network.encrypted()
                ? new VxlanSettings(
                    network.vni(), port(network), Optional.of(Machines.tunnelAddress(here)), tunnel)
                : new VxlanSettings(
                    network.vni(),
                    port(network),
                    ownsAddress ? Optional.of(here.address()) : anySource,
                    Optional.empty());
        // Each entry must name the tunnel: else its frames take the default route while that is
        // down.
        shape.tunnel().ifPresent(only -> viaSuffixes.put(network.id(), " via " + only));
        devices.put(network.id(), Devices.vxlan(network.id()));
        vxlans.put(
            Devices.vxlan(network.id()),
            new Vxlan(Optional.of(shape), network.mtu(), Optional.of(bridge)));
      }
    }
    Map<DeviceAddress, String> arp = new HashMap<>();
    Map<DeviceAddress, String> fdb = new HashMap<>();
    Map<NetworkId, Ipv6Pool> ipv6 = new HashMap<>();
    plan.dualStacks().forEach(network -> ipv6.put(network.row().id(), network.pool()));
    for (Neighbour one : neighbours) {
      String device = devices.get(one.network());
      if (device != null) {
        arp.put(new DeviceAddress(device, one.ip()), one.mac());
        Ipv6Pool pool = ipv6.get(one.network());
        // A machine has its one address on all ingress networks.
        if (pool != null && pool.maps(one.ip())) {
          arp.put(new DeviceAddress(device, pool.address(one.ip())), one.mac());
        }
        fdb.put(
            new DeviceAddress(device, one.mac()),
            one.via() + viaSuffixes.getOrDefault(one.network(), ""));
      }
    }
    Optional<NetworkId> ingress = plan.ingress().map(NetworkRow::id);
    return new MeshDevices(
        bridges, vxlans, arp, fdb, ingress.filter(devices::containsKey).map(Devices::bridge));
  }

  public MeshDevices with(
      Map<DeviceAddress, String> otherArp, Map<DeviceAddress, String> otherFdb) {
    return new MeshDevices(bridges, vxlans, otherArp, otherFdb, returnBridge);
  }

  /** Encrypted networks have their own port, so that one rule can drop unencrypted traffic. */
  public static int port(NetworkRow network) {
    return network.encrypted() ? network.port() + 1 : network.port();
  }
}
