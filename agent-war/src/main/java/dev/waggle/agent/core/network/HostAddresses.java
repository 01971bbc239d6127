package dev.waggle.agent.core.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.model.net.Subnet;
import dev.waggle.protocol.network.NetworkRow;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The addresses and IPv4 routes of a host at one moment.
 *
 * @param routes of its main table, and the subnets of the mesh
 * @param nameservers of its {@code resolv.conf}
 * @param ipv6 its routable IPv6 addresses
 */
public record HostAddresses(
    List<DeviceAddress> addresses,
    List<Routed> routes,
    List<String> nameservers,
    List<OwnedIpv6> ipv6) {
  public static final HostAddresses NONE = new HostAddresses(List.of(), List.of(), List.of());

  private static final int ETHERNET_MTU = 1500;
  private static final int MAX_ADDRESSES = 16;
  private static final String OWN_NETWORK =
      " is this node's own network: recreate the overlay with another --subnet";
  private static final Subnet LOOPBACK = Subnet.of("127.0.0.0/8");

  /** Routes this wide or wider, like a VPN's 10.0.0.0/8, do not show which subnets are in use. */
  private static final int WIDE_PREFIX = 8;

  private static final Pattern ENGINE = Pattern.compile("docker.*|br-[0-9a-f]{12}");

  /** Devices whose addresses never leave the host, and are the same on many. */
  private static final Pattern INTERNAL = Pattern.compile(ENGINE + "|virbr.*");

  /**
   * An address of a device.
   *
   * @param mtu of the device, in bytes
   */
  public record DeviceAddress(String device, String ip, Subnet subnet, int mtu) {}

  /** An IPv6 address of a device. */
  public record OwnedIpv6(String device, String ip, int mtu) {}

  /** For a host without IPv6. */
  public HostAddresses(
      List<DeviceAddress> addresses, List<Routed> routes, List<String> nameservers) {
    this(addresses, routes, nameservers, List.of());
  }

  /** Addresses that are reached through a device. */
  public record Routed(String device, Subnet subnet) {}

  /** Whether an external device has this address. False for loopback, or a NAT's public IP. */
  public boolean owns(String ip) {
    return external().anyMatch(owned -> owned.ip().equals(ip)) || ipv6(ip).isPresent();
  }

  /** Whether the address belongs to this host, not counting the gateways of overlays. */
  public boolean isLocal(String ip) {
    return owns(ip) || LOOPBACK.contains(Ipv4.parse(ip).orElse(0));
  }

  /**
   * Returns the MTU of the device with this address, else of the default route's device. Capped at
   * 1500, because jumbo frames seldom work end to end.
   */
  public int mtu(String ip) {
    Stream<DeviceAddress> ofDefault =
        external().filter(owned -> routes.contains(new Routed(owned.device(), new Subnet(0, 0))));
    Optional<Integer> ofIpv4 =
        Ipv6.isIpv6(ip)
            ? Optional.empty()
            : Stream.concat(external().filter(owned -> owned.ip().equals(ip)), ofDefault)
                .findFirst()
                .map(DeviceAddress::mtu);
    return Math.min(
        ETHERNET_MTU, ofIpv4.or(() -> ipv6(ip).map(OwnedIpv6::mtu)).orElse(ETHERNET_MTU));
  }

  /** Returns the MTU of the default route's device. */
  public int uplinkMtu() {
    return mtu("0.0.0.0");
  }

  /** Returns the devices through which the host reaches these addresses. */
  public Set<String> devicesTowards(List<String> ips) {
    return ips.stream()
        .flatMap(ip ->
            Subnet.parse(ip + "/32")
                .flatMap(this::route)
                .map(Routed::device)
                .or(() -> ipv6(ip).map(OwnedIpv6::device))
                .stream())
        .collect(Collectors.toSet());
  }

  /** Whether the host's route to the subnet is a blackhole, unreachable or prohibited. */
  public boolean rejects(Subnet subnet) {
    return route(subnet).filter(route -> route.device().equals("*")).isPresent();
  }

  private Optional<Routed> route(Subnet to) {
    return routes.stream()
        .filter(route -> !Devices.is(Devices.BRIDGES, route.device()))
        .filter(route -> route.subnet().length() <= to.length() && route.subnet().overlaps(to))
        .max(Comparator.comparingInt(route -> route.subnet().length()));
  }

  /** Returns the host's other addresses that other machines may see as its source. */
  public List<String> otherAddresses(String ip) {
    return Stream.concat(
            external()
                .filter(owned -> !INTERNAL.matcher(owned.device()).matches())
                .map(DeviceAddress::ip),
            ipv6.stream()
                .filter(owned -> Ipv6.isIpv6(ip) && !INTERNAL.matcher(owned.device()).matches())
                .map(OwnedIpv6::ip))
        .filter(other -> !other.equals(ip))
        .distinct()
        .sorted()
        .limit(MAX_ADDRESSES)
        .toList();
  }

  /** Returns the subnets that the host uses, except for the overlay networks of any swarm. */
  public List<Subnet> usedBesideOverlays() {
    return used(device -> Devices.is(Devices.BRIDGES, device));
  }

  /**
   * Returns the subnets that the host uses, except for these networks. An existing network's subnet
   * is cut out of later routes, or the node would get no more tasks on that network.
   */
  public List<Subnet> used(Collection<NetworkId> networks) {
    Set<String> ours = networks.stream().map(Devices::bridge).collect(Collectors.toSet());
    List<Subnet> overlaySubnets =
        addresses.stream()
            .filter(owned -> ours.contains(owned.device()))
            .map(DeviceAddress::subnet)
            .toList();
    return used(ours::contains).stream()
        .flatMap(subnet -> subtract(subnet, overlaySubnets))
        .distinct()
        .toList();
  }

  /**
   * Returns the used subnets that an overlay may overlap in mesh mode, where it adds no host route.
   * That excludes the engine's subnets, on which the engine refuses a second network.
   */
  public List<Subnet> sharable(List<Subnet> used) {
    List<Subnet> engines =
        routes.stream()
            .filter(route ->
                ENGINE.matcher(route.device()).matches()
                    || Devices.is(Devices.BRIDGES, route.device()))
            .map(Routed::subnet)
            .toList();
    return used.stream().filter(subnet -> !engines.contains(subnet)).toList();
  }

  private static Stream<Subnet> subtract(Subnet subnet, List<Subnet> holes) {
    List<Subnet> overlapping = holes.stream().filter(subnet::overlaps).toList();
    if (overlapping.isEmpty()) {
      return Stream.of(subnet);
    }
    if (overlapping.stream().anyMatch(hole -> hole.length() <= subnet.length())) {
      return Stream.empty();
    }
    return Stream.of(subnet.first(), subnet.last())
        .flatMap(end -> subtract(new Subnet(end, subnet.length() + 1), overlapping));
  }

  private List<Subnet> used(Predicate<String> ours) {
    Stream<Routed> reached =
        Stream.concat(
            addresses.stream().map(owned -> new Routed(owned.device(), owned.subnet())),
            routes.stream().filter(route -> route.subnet().length() > WIDE_PREFIX));
    return Stream.concat(
            reached
                .filter(route ->
                    !ours.test(route.device()) && !Devices.is(Devices.TUNNELS, route.device()))
                .map(Routed::subnet),
            nameservers.stream().flatMap(one -> Subnet.parse(one + "/32").stream()))
        .filter(subnet -> !subnet.overlaps(LOOPBACK))
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Returns the networks whose subnets would shadow the host's own in local mode, with the reasons.
   * An existing network is exempt, so that a route added later stops no task.
   */
  public Map<NetworkId, String> clashes(List<NetworkRow> networks) {
    Map<NetworkId, String> clashes = new HashMap<>();
    List<Subnet> used = usedBesideOverlays();
    Set<String> devices = addresses.stream().map(DeviceAddress::device).collect(Collectors.toSet());
    for (NetworkRow network : networks) {
      if (!devices.contains(Devices.bridge(network.id()))) {
        used.stream()
            .filter(Subnet.of(network.subnet())::overlaps)
            .findFirst()
            .ifPresent(own -> clashes.put(network.id(), own + OWN_NETWORK));
      }
    }
    return clashes;
  }

  /** Like {@link #clashes}, for IPv6, where the engine adds a host route in both modes. */
  public Map<NetworkId, String> ipv6Clashes(List<NetworkRow> networks) {
    Map<NetworkId, String> clashes = new HashMap<>();
    for (NetworkRow network : networks) {
      Ipv6Pool pool = network.ipv6().orElse(null);
      if (pool != null
          && ipv6.stream().map(OwnedIpv6::ip).anyMatch(pool.prefix()::has)
          && addresses.stream()
              .map(DeviceAddress::device)
              .noneMatch(Devices.bridge(network.id())::equals)) {
        clashes.put(network.id(), pool.subnet() + OWN_NETWORK);
      }
    }
    return clashes;
  }

  private Stream<DeviceAddress> external() {
    return addresses.stream()
        .filter(owned ->
            !LOOPBACK.contains(Ipv4.number(owned.ip()))
                && !Devices.is(Devices.BRIDGES, owned.device())
                && !Devices.is(Devices.TUNNELS, owned.device()));
  }

  private Optional<OwnedIpv6> ipv6(String ip) {
    return ipv6.stream().filter(owned -> owned.ip().equals(ip)).findFirst();
  }
}
