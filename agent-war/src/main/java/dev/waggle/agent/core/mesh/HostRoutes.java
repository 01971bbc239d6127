package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.mesh.MeshDevices.DeviceAddress;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.protocol.network.NetworkRow;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The host's addresses and routes on the bridges: as they should be, or as they were found. An
 * overlay's subnet is in no table that the host's own traffic uses, so it shadows no real host.
 *
 * @param addresses each with its prefix length
 */
public record HostRoutes(Set<DeviceAddress> addresses, Set<Route> routes) {
  public static final HostRoutes NOTHING = new HostRoutes(Set.of(), Set.of());

  /** The table of the overlays, for marked packets only. */
  public static final String OVERLAYS = "188";

  /**
   * A fallback table of dead-end routes. The kernel needs some route to a container before a rule
   * can mark the packet, also on a host without a default route.
   */
  public static final String DEAD_ENDS = "189";

  private static final String DEAD_END_HOP = "169.254.187.254";

  /**
   * A route that Waggle manages.
   *
   * @param local whether the host answers for the address, without owning it
   */
  public record Route(String table, boolean local, String to, String device) {
    private String arguments() {
      return (local ? "local " : "")
          + to
          + (table.equals(DEAD_ENDS) ? " via " + DEAD_END_HOP + " onlink" : "")
          + " dev %s table %s proto %s".formatted(device, table, MeshDevices.ROUTES);
    }
  }

  /** Returns the addresses and routes that must exist before the rules and the resolvers. */
  public static HostRoutes ofNetworks(MeshPlan plan) {
    Set<DeviceAddress> addresses = new HashSet<>();
    Set<Route> routes = new HashSet<>();
    for (NetworkRow network : plan.networks()) {
      String bridge = Devices.bridge(network.id());
      // A device without any address fails every reverse path filter.
      addresses.add(new DeviceAddress(bridge, MeshDevices.HOST + "/32"));
      network.subnets().forEach(subnet -> routes.add(new Route(OVERLAYS, false, subnet, bridge)));
      routes.add(new Route(OVERLAYS, true, network.gateway(), bridge));
      routes.add(new Route(DEAD_ENDS, false, network.subnet(), bridge));
    }
    return new HostRoutes(addresses, routes);
  }

  /** Also includes the local routes that make the host answer ARP for virtual addresses. */
  public static HostRoutes of(MeshPlan plan) {
    HostRoutes all = ofNetworks(plan);
    plan.arpAddresses()
        .forEach(at -> all.routes.add(new Route(OVERLAYS, true, at.address(), at.device())));
    return all;
  }

  /** Lines for {@code ip -batch} that add what is missing. */
  public List<String> additionsTo(HostRoutes found) {
    return Stream.concat(
            missing(addresses, found.addresses)
                .map(at -> "address replace " + on(at) + " scope link"),
            missing(routes, found.routes).map(route -> "route replace " + route.arguments()))
        .toList();
  }

  /**
   * Lines that delete the rest, after the additions. That includes the gateway address that an
   * older version's bridge has, and gets back whenever the engine starts.
   */
  public List<String> deletionsFrom(HostRoutes found) {
    return Stream.concat(
            missing(found.routes, routes).map(route -> "route del " + route.arguments()),
            missing(found.addresses, addresses).map(at -> "address del " + on(at)))
        .toList();
  }

  public HostRoutes union(HostRoutes other) {
    HostRoutes both = new HostRoutes(new HashSet<>(addresses), new HashSet<>(routes));
    both.addresses.addAll(other.addresses);
    both.routes.addAll(other.routes);
    return both;
  }

  static <T> Stream<T> missing(Set<T> these, Set<T> from) {
    return these.stream().filter(one -> !from.contains(one));
  }

  private static String on(DeviceAddress at) {
    return at.address() + " dev " + at.device();
  }
}
