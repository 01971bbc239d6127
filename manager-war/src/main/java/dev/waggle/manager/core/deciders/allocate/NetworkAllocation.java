package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.lookup.PredefinedNetworks;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Allocates a network's subnet, gateway and VNI. Moves an unused network whose subnet overlaps a
 * host's. The spec was validated when the network was created.
 */
record NetworkAllocation(Draft draft, DecisionContext context, Pools pools, SubnetChoice subnets) {

  /**
   * Allocates or moves the network. Returns the reason on failure; the caller retries when a subnet
   * or number is freed.
   */
  Optional<String> reconcile(Network network) {
    if (!Overlay.usesOverlayDriver(network)) {
      if (network.driverState().isEmpty()) {
        draft.put(PredefinedNetworks.withoutAddresses(network));
      }
      return Optional.empty();
    }
    Optional<Overlay> overlay = Overlay.of(network);
    return overlay.isPresent()
        ? moveIfOverlapping(overlay.get())
        : allocate(network).map(why -> "network " + network.name() + ": " + why);
  }

  /** Returns the IPv4 pools that the user specified. */
  static List<IpamConfig> requestedPools(Network network) {
    return network.spec().ipamOptions().flatMap(IpamOptions::configs).orElse(List.of()).stream()
        .filter(pool -> !pool.isIpv6())
        .toList();
  }

  private Optional<String> moveIfOverlapping(Overlay overlay) {
    if (!requestedPools(overlay.network()).isEmpty()
        || subnets.hostOverlap(overlay.subnet()).isEmpty()) {
      return Optional.empty();
    }
    boolean inUse = isInUse(draft.base(), overlay.id()) || isInUse(draft.state(), overlay.id());
    Optional<Subnet> other = inUse ? Optional.empty() : subnets.freeFor(overlay.network());
    other.ifPresent(subnet -> put(overlay.network(), subnet, overlay.vni()));
    return other.isPresent() ? Optional.empty() : Optional.of(overlay.overlapMessage());
  }

  private static boolean isInUse(ClusterState state, NetworkId id) {
    return state
            .allocations()
            .tasksOn(id)
            .flatMap(task -> state.tasks().get(task).stream())
            .anyMatch(task -> !task.state().isBefore(TaskState.ASSIGNED))
        || state.allocations().count(AllocatedNumber.standalone(id)) > 0
        || state.nodes().stream()
            .flatMap(node -> node.bookkeeping().network().stream())
            .flatMap(nodeNet -> nodeNet.leases().stream())
            .anyMatch(lease -> lease.network().equals(id));
  }

  private Optional<String> allocate(Network network) {
    List<IpamConfig> requested = requestedPools(network);
    if (requested.isEmpty()) {
      Optional<Subnet> free = subnets.freeDespiteWorkers(network);
      return free.isPresent()
          ? allocate(network, free.get())
          : Optional.of(
              "no free subnet in the address pools "
                  + subnets.pools()
                  + " (other networks or the nodes' host networks use them): remove a network, or"
                  + " create this one with --subnet");
    }
    Subnet subnet = new OverlayPools(requested).span().orElseThrow();
    return subnets
        .networkOverlap(subnet)
        .map(other ->
            subnet
                + " overlaps "
                + other
                + ", which another network holds until it is removed and its tasks have stopped")
        .or(() -> allocate(network, subnet));
  }

  private Optional<String> allocate(Network network, Subnet subnet) {
    Optional<String> ipv6Error =
        new OverlayPools(configs(network, subnet)).ipv6().flatMap(Ipv6Pool::sizeError);
    if (ipv6Error.isPresent()) {
      return ipv6Error;
    }
    Optional<String> requestedVni =
        Optional.ofNullable(Overlay.optionsOf(network).get(Overlay.VNI));
    Optional<Long> vni =
        requestedVni.isEmpty()
            ? pools.vnis().take()
            : requestedVni
                .map(Long::valueOf)
                .filter(number -> pools.isFree(AllocatedNumber.VNIS, number));
    vni.ifPresent(number -> put(network, subnet, number));
    return vni.isPresent()
        ? Optional.empty()
        : Optional.of("its VXLAN id is in use: create it without the option " + Overlay.VNI);
  }

  private void put(Network network, Subnet subnet, long vni) {
    Map<String, String> options = new TreeMap<>(Overlay.optionsOf(network));
    options.put(Overlay.VNI, Long.toString(vni));
    Driver ipam = new Driver(Optional.of("default"), Optional.empty(), Extra.NONE);
    draft.put(
        network
            .withDriverState(
                Optional.of(
                    new Driver(
                        Optional.of(OverlayLabels.DRIVER), Optional.of(options), Extra.NONE)))
            .withIpamOptions(
                Optional.of(
                    new IpamOptions(
                        Optional.of(ipam), Optional.of(configs(network, subnet)), Extra.NONE)))
            .withUpdatedAt(context.wallClock()));
  }

  private List<IpamConfig> configs(Network network, Subnet span) {
    List<IpamConfig> configs = new ArrayList<>();
    for (IpamConfig requested : requestedPools(network)) {
      configs.add(config(Optional.of(requested), Subnet.of(requested.subnet().orElseThrow())));
    }
    if (configs.isEmpty()) {
      configs.add(config(Optional.empty(), span));
    }
    if (network.spec().asksForIpv6()) {
      configs.add(Ipv6Allocation.config(network, span, configs.getFirst().gateway().orElseThrow()));
    }
    return configs;
  }

  private IpamConfig config(Optional<IpamConfig> requested, Subnet subnet) {
    Map<String, String> auxiliary = requested.map(IpamConfig::auxiliaryOrEmpty).orElse(Map.of());
    Optional<Subnet> range = requested.flatMap(IpamConfig::range).flatMap(Subnet::parse);
    long first = Math.max(subnet.first() + 1, range.orElse(subnet).first());
    while (first < subnet.last() - 1
        && (!pools.isFree(AllocatedNumber.MACHINES, first)
            || auxiliary.containsValue(Ipv4.text(first)))) {
      first++;
    }
    long gateway = Ipv4.parse(requested.flatMap(IpamConfig::gateway).orElse("")).orElse(first);
    return new IpamConfig(
        Optional.of(subnet.toString()),
        range.map(Subnet::toString),
        Optional.of(Ipv4.text(gateway)),
        requested.flatMap(IpamConfig::auxiliaryAddresses),
        Extra.NONE);
  }
}
