package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.IpPrefix;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.network.IpamConfig;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/** Allocates a network's IPv6 subnet and gateway, in canonical notation. */
final class Ipv6Allocation {
  private Ipv6Allocation() {}

  static IpamConfig config(Network network, Subnet ipv4Subnet, String ipv4Gateway) {
    Optional<IpamConfig> requested =
        OverlayPools.of(network.spec().ipamOptions()).ipv6Configs().stream().findFirst();
    IpPrefix subnet =
        IpPrefix.of(requested.flatMap(IpamConfig::subnet).orElseGet(() -> uniqueLocal(network)));
    Optional<IpPrefix> range = requested.flatMap(IpamConfig::range).map(IpPrefix::of);
    String gateway =
        requested
            .flatMap(IpamConfig::gateway)
            .map(Ipv6::canonical)
            .orElse(
                new Ipv6Pool(subnet, range.orElse(subnet), Optional.empty(), ipv4Subnet)
                    .address(ipv4Gateway));
    return new IpamConfig(
        Optional.of(text(subnet)),
        range.map(Ipv6Allocation::text),
        Optional.of(gateway),
        requested.flatMap(IpamConfig::auxiliaryAddresses),
        Extra.NONE);
  }

  /** Derives a unique local /64 (RFC 4193) from a 56-bit hash of the network's id. */
  private static String uniqueLocal(Network network) {
    long hash =
        UUID.nameUUIDFromBytes(network.key().getBytes(StandardCharsets.US_ASCII))
            .getLeastSignificantBits();
    return "fd%02x:%x:%x:%x::/64"
        .formatted(hash >> 48 & 0xff, hash >> 32 & 0xffff, hash >> 16 & 0xffff, hash & 0xffff);
  }

  private static String text(IpPrefix prefix) {
    return Ipv6.text(prefix.first()) + "/" + prefix.length();
  }
}
