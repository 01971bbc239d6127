package dev.waggle.cli.migrate;

import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.api.NetworkIpam;
import dev.waggle.model.api.NetworkIpamConfig;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.net.ReservedSubnets;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.spec.network.IpamConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A Docker network reduced to the subnets that can be imported, with notes on the rest. */
record ImportedPools(NetworkInspect network, List<String> notes) {
  /** Drops the subnets that do not fit. {@code all} holds the networks of both swarms. */
  static ImportedPools of(NetworkInspect source, List<NetworkInspect> all) {
    if (!NetworkSteps.isOverlay(source)
        || (source.ipam().pools().isPlain() && !source.enableIpv6())) {
      return new ImportedPools(source, List.of());
    }
    List<Subnet> taken =
        all.stream()
            .filter(other -> !other.name().equals(source.name()))
            .flatMap(other -> other.ipam().pools().ipv4().stream())
            .map(OverlayPools.Pool::subnet)
            .toList();
    List<IpamConfig> kept = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    if (source.enableIpv6()) {
      notes.add(
          source.ingress()
              ? "IPv6 clients reach its tasks by IPv6 here. A service that listens only on IPv4 needs the label dev.waggle.client-address=node."
              : "Its names have IPv6 addresses here, too: let its servers listen on both families.");
    }
    for (IpamConfig pool : source.ipam().pools().configs()) {
      if (pool.isIpv6()) {
        continue; // in Docker, each engine picks its own IPv6 subnet
      }
      kept.add(pool);
      Optional<Subnet> span = new OverlayPools(kept).span();
      if (kept.size() > 1 && span.filter(it -> fits(it, taken)).isEmpty()) {
        kept.remove(pool);
        notes.add(
            "Its subnet %s is left out: it is too far from the first. If tasks need it, create the network yourself with one larger subnet."
                .formatted(pool.subnet().orElse("")));
      }
    }
    return new ImportedPools(withPools(source, kept), notes);
  }

  /** A network of this swarm without the IPv6 subnet, which is not copied. */
  static NetworkInspect comparable(NetworkInspect target) {
    return target.enableIpv6() && NetworkSteps.isOverlay(target)
        ? withPools(
            target,
            target.ipam().pools().configs().stream().filter(pool -> !pool.isIpv6()).toList())
        : target;
  }

  private static NetworkInspect withPools(NetworkInspect network, List<IpamConfig> pools) {
    NetworkIpam ipam = network.ipam();
    return network.withIpam(
        new NetworkIpam(
            ipam.driver(),
            ipam.options(),
            Optional.of(pools.stream().map(NetworkIpamConfig::of).toList()),
            ipam.extra()));
  }

  private static boolean fits(Subnet span, List<Subnet> taken) {
    return span.length() >= OverlayPools.WIDEST_SPAN
        && ReservedSubnets.overlapping(span).isEmpty()
        && taken.stream().noneMatch(span::overlaps);
  }
}
