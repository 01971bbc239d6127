package dev.waggle.agent.adapter.mesh;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.core.mesh.MeshPlan;
import dev.waggle.agent.core.mesh.WideLink;
import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import dev.waggle.node.host.LinkedNamespaces;
import dev.waggle.protocol.network.NetworkRow;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Raises the link MTU of containers on low-MTU overlays: see {@link WideLink}. Not thread-safe. */
final class WideLinks {
  private static final Logger LOG = System.getLogger(WideLinks.class.getName());

  /** The time limit for one pass, which delays load balancer updates. The next pass continues. */
  private static final Duration LONGEST_PASS = Duration.ofSeconds(1);

  /** The links already handled. The value is empty if the link keeps its low MTU. */
  private final Map<Veth, Optional<WideLink>> handledLinks = new HashMap<>();

  /** Empty while it is not known what the kernel holds. */
  private Optional<Set<String>> routes = Optional.empty();

  /** The host's end of a link. The kernel does not reuse its index. */
  private record Veth(
      int index, String name, int peerIndex, int namespace, NetworkRow network, int mtu) {}

  /**
   * @param repair whether to set all routes again
   */
  void reconcile(MeshPlan plan, int uplinkMtu, boolean repair, IpListings ip) {
    Set<Veth> newLinks = veths(plan, uplinkMtu, ip);
    handledLinks.keySet().retainAll(newLinks);
    newLinks.removeAll(handledLinks.keySet());
    try {
      if (!newLinks.isEmpty()) {
        raiseMtu(plan, newLinks);
      }
    } finally {
      updateRoutes(repair, ip);
    }
  }

  private static Set<Veth> veths(MeshPlan plan, int uplinkMtu, IpListings ip) {
    Map<String, NetworkRow> lowMtuNetworks =
        plan.networks().stream()
            .filter(network -> WideLink.isNeededOn(network) && network.mtu() < uplinkMtu)
            .collect(Collectors.toMap(network -> Devices.bridge(network.id()), network -> network));
    Set<Veth> veths = new HashSet<>();
    for (JsonNode link :
        lowMtuNetworks.isEmpty() ? List.<JsonNode>of() : ip.of(IpListings.Query.VETHS)) {
      NetworkRow network = lowMtuNetworks.get(link.path("master").asText());
      if (network != null && link.has("link_netnsid")) {
        veths.add(
            new Veth(
                link.path("ifindex").asInt(),
                link.path("ifname").asText(),
                link.path("link_index").asInt(),
                link.path("link_netnsid").asInt(),
                network,
                uplinkMtu));
      }
    }
    return veths;
  }

  private void raiseMtu(MeshPlan plan, Set<Veth> newLinks) {
    Map<Integer, String> pids =
        LinkedNamespaces.pids(Programs.run(LinkedNamespaces.COMMAND, "").out());
    long began = System.nanoTime();
    for (Veth veth : newLinks) {
      String pid = pids.get(veth.namespace());
      if (pid != null && System.nanoTime() - began < LONGEST_PASS.toNanos()) {
        try {
          raiseMtu(plan, veth, "nsenter -n -t " + pid + " " + Programs.path("ip"));
        } catch (NetworkFailure e) {
          // The container is starting or has ended. Its link works as it is.
          LOG.log(Level.DEBUG, "cannot raise the MTU of {0} yet: {1}", veth.name(), e.text());
        }
      }
    }
  }

  private void raiseMtu(MeshPlan plan, Veth veth, String ipInside) {
    NetworkRow network = veth.network();
    for (JsonNode device : Programs.run(ipInside + " -j -4 address show").json()) {
      String address = device.at("/addr_info/0/local").asText();
      if (device.path("ifindex").asInt() == veth.peerIndex()
          && !address.isEmpty()
          && network.has(address)) {
        Optional<WideLink> link =
            Optional.of(new WideLink(network, device.path("ifname").asText(), address, veth.mtu()))
                .filter(one -> one.isAllowedIn(plan));
        if (link.isPresent()) {
          // The host's end first, or it would drop the container's larger packets.
          Programs.run("ip link set dev " + veth.name() + " mtu " + veth.mtu()).orThrow();
          Programs.run(ipInside + " -batch -", String.join("\n", link.get().steps()) + "\n")
              .orThrow();
        }
        handledLinks.put(veth, link);
      }
    }
  }

  /** Ignores failed steps: a bridge may have been removed, together with its routes. */
  private void updateRoutes(boolean repair, IpListings ip) {
    Set<String> wanted =
        handledLinks.values().stream()
            .flatMap(Optional::stream)
            .flatMap(WideLink::routes)
            .collect(Collectors.toSet());
    List<String> steps = new ArrayList<>();
    if (routes.isEmpty()) {
      steps.add("route flush " + WideLink.ROUTES);
      ip.change("ip -6", steps);
    }
    Set<String> oldRoutes = routes.orElse(Set.of());
    oldRoutes.stream()
        .filter(route -> !wanted.contains(route))
        .forEach(route -> steps.add("route del " + route));
    wanted.stream()
        .filter(route -> repair || !oldRoutes.contains(route))
        .forEach(route -> steps.add("route replace " + route));
    ip.change("ip", steps);
    routes = Optional.of(wanted);
  }
}
