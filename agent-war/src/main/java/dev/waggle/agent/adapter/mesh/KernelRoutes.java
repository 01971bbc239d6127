package dev.waggle.agent.adapter.mesh;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.mesh.IpListings.Query;
import dev.waggle.agent.core.mesh.HostRoutes;
import dev.waggle.agent.core.mesh.HostRoutes.Route;
import dev.waggle.agent.core.mesh.MeshDevices;
import dev.waggle.agent.core.mesh.MeshDevices.DeviceAddress;
import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.mesh.MeshRules;
import dev.waggle.agent.core.mesh.RoutingRules;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.HostAddresses;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import dev.waggle.protocol.network.NetworkRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The {@link HostRoutes} in the kernel, with the rules that lead to their tables. */
final class KernelRoutes {
  /** The protocol "kernel", as {@code ip -N} prints it. */
  private static final String KERNEL = "2";

  /** Empty while it is not known what the kernel holds. */
  private Optional<HostRoutes> held = Optional.empty();

  /**
   * Adds the routes that the plan's rules need. Removes nothing that the old rules still need.
   *
   * @param repair whether to check that what was added is still there
   */
  void prepare(MeshPlan plan, HostAddresses host, boolean repair, IpListings ip) {
    HostRoutes wanted = HostRoutes.ofNetworks(plan);
    Optional<HostRoutes> cached = repair ? Optional.empty() : held;
    if (cached.isEmpty()) {
      runOrThrow(rules(ip).commands(plan.networks(), host), ip);
    }
    HostRoutes found = cached.orElseGet(() -> readRoutes(wanted, ip));
    boolean done = ip.change("ip", wanted.additionsTo(found)).isEmpty();
    held = done ? Optional.of(found.union(wanted)) : Optional.empty();
  }

  /** Applies the remaining changes once the plan's rules are in effect. Returns any error. */
  Optional<String> complete(MeshPlan plan, IpListings ip) {
    HostRoutes wanted = HostRoutes.of(plan);
    HostRoutes found = held.orElseGet(() -> readRoutes(wanted, ip));
    for (NetworkRow network : plan.networks()) {
      String bridge = Devices.bridge(network.id());
      if (found.addresses().contains(new DeviceAddress(bridge, gatewayCidr(network)))) {
        adopt(network, bridge);
      }
    }
    // On failure, reread the routes and retry: a bridge may have been removed meanwhile.
    Optional<String> fault =
        change(found, wanted, ip).flatMap(_ -> change(readRoutes(wanted, ip), wanted, ip));
    held = fault.isEmpty() ? Optional.of(wanted) : Optional.empty();
    return fault;
  }

  void remove() {
    IpListings ip = new IpListings();
    held = Optional.empty();
    change(readRoutes(HostRoutes.NOTHING, ip), HostRoutes.NOTHING, ip);
    runOrThrow(rules(ip).remove(), ip);
  }

  /** Keeps connections alive on an older version's bridge that is about to lose its host route. */
  private static void adopt(NetworkRow network, String bridge) {
    Programs.run(
        MeshRules.markOldFlowsCommand(network.subnet())); // fails if there are no connections
    // An engine without its userland proxy needs the setting on all its bridges.

    HostFiles.set(
        "conf/" + bridge + "/route_localnet", HostSettings.engineLacksProxy() ? "1" : "0");
  }

  private static String gatewayCidr(NetworkRow network) {
    return network.gateway() + network.subnet().substring(network.subnet().indexOf('/'));
  }

  private static Optional<String> change(HostRoutes found, HostRoutes wanted, IpListings ip) {
    return ip.change("ip", wanted.additionsTo(found))
        .or(() -> ip.change("ip", wanted.deletionsFrom(found)));
  }

  /** Skips other bridges' gateways, which may serve local mode. */
  static Set<DeviceAddress> addresses(JsonNode listed, HostRoutes wanted) {
    Set<DeviceAddress> addresses = new HashSet<>();
    String hostCidr = MeshDevices.HOST + "/32";
    for (JsonNode link : listed) {
      String name = link.path("ifname").asText();
      for (JsonNode held : link.path("addr_info")) {
        DeviceAddress at =
            new DeviceAddress(
                name, held.path("local").asText() + "/" + held.path("prefixlen").asInt());
        if (at.address().equals(hostCidr)
            || wanted.addresses().contains(new DeviceAddress(name, hostCidr))) {
          addresses.add(at);
        }
      }
    }
    return addresses;
  }

  private static HostRoutes readRoutes(HostRoutes wanted, IpListings ip) {
    Set<Route> routes = new HashSet<>();
    for (JsonNode route : ip.of(Query.ROUTES)) {
      String table = route.path("table").asText();
      if (!table.equals(MeshDevices.ROUTES)) {
        routes.add(
            new Route(
                table,
                route.path("type").asText().equals(Links.LOCAL),
                route.path("dst").asText(),
                route.path("dev").asText()));
      }
    }
    return new HostRoutes(addresses(ip.of(Query.ADDRESSES), wanted), routes);
  }

  private static RoutingRules rules(IpListings ip) {
    return rules(ip.of(Query.RULES));
  }

  static RoutingRules rules(JsonNode listed) {
    List<RoutingRules.Rule> found = new ArrayList<>();
    for (JsonNode rule : listed) {
      String mark = "fwmark " + rule.path("fwmark").asText() + "/" + rule.path("fwmask").asText();
      String to = "to " + rule.path("dst").asText() + "/" + rule.path("dstlen").asText();
      found.add(
          new RoutingRules.Rule(
              rule.path("priority").asInt(),
              rule.has("fwmark") ? mark : rule.has("dst") ? to : "",
              rule.path("table").asText(),
              rule.path("protocol").asText().equals(KERNEL)));
    }
    return new RoutingRules(found);
  }

  private static void runOrThrow(List<String> steps, IpListings ip) {
    Optional<String> fault = ip.change("ip", steps);
    if (fault.isPresent()) {
      throw new NetworkFailure("cannot change the routing rules: " + fault.get());
    }
  }
}
