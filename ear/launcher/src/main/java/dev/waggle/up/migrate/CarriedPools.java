package dev.waggle.up.migrate;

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

/**
 * One of Docker's networks with the subnets that it can have here, and what to say of the others.
 */
record CarriedPools(NetworkInspect network, List<String> notes) {
  /**
   * @param all the networks of both swarms
   */
  static CarriedPools of(NetworkInspect old, List<NetworkInspect> all) {
    if (!NetworkSteps.isOverlay(old) || old.ipam().pools().isPlain()) {
      return new CarriedPools(old, List.of());
    }
    List<Subnet> taken =
        all.stream()
            .filter(other -> !other.name().equals(old.name()))
            .flatMap(other -> other.ipam().pools().ipv4().stream())
            .map(OverlayPools.Pool::subnet)
            .toList();
    List<IpamConfig> kept = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (IpamConfig pool : old.ipam().pools().configs()) {
      kept.add(pool);
      Optional<Subnet> span = new OverlayPools(kept).span();
      if (kept.size() > 1 && span.filter(it -> fits(it, taken)).isEmpty()) {
        kept.remove(pool);
        notes.add(
            "Its subnet %s is left out: it is too far from the first. If tasks need it, create the network yourself with one larger subnet."
                .formatted(pool.subnet().orElse("")));
      }
    }
    NetworkIpam ipam = old.ipam();
    return new CarriedPools(
        old.withIpam(
            new NetworkIpam(
                ipam.driver(),
                ipam.options(),
                Optional.of(kept.stream().map(NetworkIpamConfig::of).toList()),
                ipam.extra())),
        notes);
  }

  private static boolean fits(Subnet span, List<Subnet> taken) {
    return span.length() >= OverlayPools.WIDEST_SPAN
        && ReservedSubnets.overlapping(span).isEmpty()
        && taken.stream().noneMatch(span::overlaps);
  }
}
