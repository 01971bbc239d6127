package dev.waggle.agent.core.mesh;

import static dev.waggle.agent.core.mesh.HostRoutes.missing;

import dev.waggle.agent.core.mesh.MeshPlan.DualStack;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.model.net.Ipv6Pool;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The host's IPv6 addresses and routes on the bridges, in the syntax of {@code ip -6}: as they
 * should be, or as they were found. An engine puts each subnet into the host's main table. So a
 * table of dead-end routes comes first, and as on IPv4 only a marked packet enters a network.
 */
public record Ipv6Routes(Set<String> addresses, Set<String> routes) {
  public static final Ipv6Routes NOTHING = new Ipv6Routes(Set.of(), Set.of());

  /** A discard address (RFC 6666) that routes replies to the machine that the client called. */
  static final String ENTRY_MACHINE = "100::187";

  private static final String RETURN_HOP = "fe80::187:1";
  private static final String DEAD_END_HOP = "fe80::187:fe";

  /** The kernel's own link-local address is not usable at once, and some hosts give none. */
  private static final String HOST = "fe80::187:2/64";

  public static Ipv6Routes of(MeshPlan plan) {
    Set<String> addresses = new HashSet<>();
    Set<String> routes = new HashSet<>();
    for (DualStack network : plan.dualStacks()) {
      String on = " dev " + network.bridge();
      Ipv6Pool pool = network.pool();
      addresses.add(HOST + on);
      addresses.add(pool.gateway() + "/" + pool.prefix().length() + on);
      plan.virtualIpsOn(network.row().id())
          .forEach(one -> addresses.add(pool.address(one.ip()) + "/128" + on));
      routes.add(route(pool.subnet(), "", network.bridge(), HostRoutes.OVERLAYS));
      routes.add(route(pool.subnet(), DEAD_END_HOP, network.bridge(), HostRoutes.DEAD_ENDS));
    }
    returnBridge(plan)
        .ifPresent(bridge -> {
          routes.add(route("default", RETURN_HOP, bridge, MeshDevices.ROUTES));
          routes.add(route(ENTRY_MACHINE, RETURN_HOP, bridge, HostRoutes.DEAD_ENDS));
        });
    return new Ipv6Routes(addresses, routes);
  }

  /**
   * @param via empty for none
   */
  public static String route(String to, String via, String device, String table) {
    return "%s%s dev %s table %s proto %s"
        .formatted(to, via.isEmpty() ? "" : " via " + via, device, table, MeshDevices.ROUTES);
  }

  /** Returns the idempotent command that adds the neighbour entry of the return route. */
  public static Optional<String> returnHop(MeshPlan plan) {
    return returnBridge(plan)
        .map(bridge ->
            "neigh replace %s dev %s lladdr %s nud permanent"
                .formatted(RETURN_HOP, bridge, MeshDevices.RETURN_MAC));
  }

  private static Optional<String> returnBridge(MeshPlan plan) {
    return plan.ingress()
        .filter(row -> row.ipv6().isPresent())
        .map(row -> Devices.bridge(row.id()));
  }

  /** Lines for {@code ip -6 -batch}. Of the addresses only virtual ones are ever deleted. */
  public List<String> stepsFrom(Ipv6Routes found) {
    List<String> steps = new ArrayList<>();
    missing(found.routes, routes).forEach(route -> steps.add("route del " + route));
    missing(found.addresses, addresses)
        .filter(Ipv6Routes::isVirtual)
        .forEach(address -> steps.add("address del " + address));
    // The kernel does not choose a deprecated address as a source.
    missing(addresses, found.addresses)
        .forEach(address ->
            steps.add(
                "address replace "
                    + address
                    + " nodad"
                    + (isVirtual(address) ? " noprefixroute preferred_lft 0" : "")));
    missing(routes, found.routes).forEach(route -> steps.add("route replace " + route));
    return steps;
  }

  private static boolean isVirtual(String address) {
    return address.contains("/128 ");
  }
}
