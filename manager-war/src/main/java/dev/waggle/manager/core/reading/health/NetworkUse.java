package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.lookup.PredefinedNetworks;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.VirtualIp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * How full a network is, and which services are on it.
 *
 * @param used the allocated addresses, including the blocks reserved for nodes
 * @param size the allocatable addresses; 0 if each engine allocates them itself
 */
public record NetworkUse(
    Network network, Optional<Overlay> overlay, List<Service> services, long used, long size) {
  private static final double NEARLY_FULL = 0.9;

  /** Returns the networks sorted by name. Omits bridge and host unless a service uses them. */
  static List<NetworkUse> all(ClusterState state) {
    Map<String, List<Service>> users = new HashMap<>();
    for (Service service : state.services()) {
      targets(service)
          .forEach(id -> users.computeIfAbsent(id, _ -> new ArrayList<>()).add(service));
    }
    return state.networks().stream()
        .filter(network ->
            !PredefinedNetworks.isPredefined(network)
                || network.spec().isIngress()
                || users.containsKey(network.key()))
        .sorted(Comparator.comparing(Network::name))
        .map(network -> of(state, network, users.getOrDefault(network.key(), List.of())))
        .toList();
  }

  /** Returns the ids of the service's networks, including ingress if it publishes a port. */
  static Stream<String> targets(Service service) {
    return Stream.concat(
            service.spec().taskNetworks().stream().flatMap(on -> on.target().stream()),
            service.endpoint().virtualIpsOrEmpty().stream().map(VirtualIp::networkId))
        .distinct();
  }

  private static NetworkUse of(ClusterState state, Network network, List<Service> services) {
    Optional<Overlay> overlay = Overlay.of(network);
    long used = state.allocations().held(AllocatedNumber.addresses(network.id())).count();
    if (network.spec().isAttachable()) {
      used +=
          state.nodes().stream()
              .flatMap(node ->
                  node.bookkeeping().network().flatMap(part -> part.shareOf(network.id())).stream())
              .mapToLong(Subnet::size)
              .filter(size -> size > 1)
              .sum();
    }
    long size = overlay.map(NetworkUse::size).orElse(0L);
    return new NetworkUse(network, overlay, services, Math.min(used, size), size);
  }

  private static long size(Overlay overlay) {
    Set<Long> reserved = overlay.pools().reserved();
    return overlay.pools().ipv4().stream()
        .map(OverlayPools.Pool::range)
        .mapToLong(range -> range.size() - reserved.stream().filter(range::contains).count())
        .sum();
  }

  public String name() {
    return network.name();
  }

  public Optional<String> stack() {
    return Texts.stack(network.spec().labelsOrEmpty());
  }

  public double fullness() {
    return size == 0 ? 0 : (double) used / size;
  }

  private boolean lacksSubnet() {
    return overlay.isEmpty() && Overlay.usesOverlayDriver(network);
  }

  public Health health() {
    if (fullness() >= NEARLY_FULL || (lacksSubnet() && !services.isEmpty())) {
      return Health.WARN;
    }
    return services.isEmpty() && !network.spec().isIngress() && !network.spec().isAttachable()
        ? Health.IDLE
        : Health.OK;
  }

  public String text() {
    if (overlay.isPresent()) {
      return used + " of " + size + " addresses used";
    }
    return lacksSubnet() ? "No subnet yet" : "Each engine assigns the addresses";
  }

  public Optional<String> why() {
    if (!health().isProblem()) {
      return Optional.empty();
    }
    return Optional.of(
        lacksSubnet()
            ? "It has no subnet yet, so its tasks cannot start."
            : text() + ": run fewer tasks on it, or recreate it with a larger subnet.");
  }
}
