package dev.waggle.manager.core.rules.network;

import static dev.waggle.manager.core.rules.network.NetworkSpecs.require;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.net.IpPrefix;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.net.ReservedSubnets;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.NetworkSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Refuses subnets that no overlay network can have. */
final class PoolSpecs {
  private static final int MAX_PREFIX = 29;
  private static final int MAX_SUBNETS = 16;
  private static final int MIN_IPV6_PREFIX = 32;

  /** An IPv6 prefix length with enough addresses for any usual automatic IPv4 subnet. */
  private static final int SUFFICIENT_IPV6_PREFIX = 112;

  private PoolSpecs() {}

  static void check(OverlayPools pools) {
    require(
        pools.configs().size() <= MAX_SUBNETS,
        "an overlay network has at most "
            + MAX_SUBNETS
            + " subnets: specify fewer and larger ones");
    pools.configs().stream().filter(pool -> !pool.isIpv6()).forEach(PoolSpecs::checkPool);
    require(pools.ipv6Configs().size() <= 1, "an overlay network can have only one IPv6 subnet");
    pools.ipv6Configs().forEach(pool -> checkIpv6(pool, pools));
    List<Subnet> sorted = pools.ipv4().stream().map(OverlayPools.Pool::subnet).sorted().toList();
    for (int i = 1; i < sorted.size(); i++) {
      require(
          !sorted.get(i - 1).overlaps(sorted.get(i)),
          "subnets %s and %s overlap".formatted(sorted.get(i - 1), sorted.get(i)));
    }
    if (sorted.size() > 1) {
      Subnet span = pools.span().orElseThrow();
      require(
          span.length() >= OverlayPools.WIDEST_SPAN && ReservedSubnets.overlapping(span).isEmpty(),
          "the subnets are too far apart: the network would take all of %s. Choose neighbours within a /%s, or one larger subnet"
              .formatted(span, OverlayPools.WIDEST_SPAN));
    }
  }

  private static void checkIpv6(IpamConfig pool, OverlayPools all) {
    IpPrefix subnet = IpPrefix.of(pool.subnet().orElseThrow());
    require(
        Ipv6.isRoutable(subnet.first()) && subnet.length() >= MIN_IPV6_PREFIX,
        "subnet " + subnet.text() + " is reserved or too large: choose a /64 within fd00::/8");
    require(
        !Ipv6.canonical(pool.gateway().orElse("")).equals(Ipv6.text(subnet.first())),
        "gateway "
            + pool.gateway().orElse("")
            + " is not a host address of subnet "
            + subnet.text());
    IpPrefix range = pool.range().map(IpPrefix::of).orElse(subnet);
    require(
        all.span().isPresent() || range.length() <= SUFFICIENT_IPV6_PREFIX,
        "%s is too small: specify a /%s or larger, or an IPv4 subnet of its size"
            .formatted(range.text(), SUFFICIENT_IPV6_PREFIX));
    Optional<String> error = all.ipv6().flatMap(Ipv6Pool::sizeError);
    require(error.isEmpty(), error.orElse(""));
  }

  /** Describes the network or node that already uses addresses in the spec's IPv6 subnet. */
  static Optional<String> ipv6Holder(ClusterState state, NetworkSpec spec) {
    return ipv6Subnets(spec.ipamOptions())
        .flatMap(ours ->
            Stream.concat(
                state.networks().stream()
                    .flatMap(other ->
                        ipv6Subnets(other.ipamOptions().or(other.spec()::ipamOptions))
                            .filter(ours::overlaps)
                            .map(held -> "network " + other.name() + " has " + held.text())),
                state.nodes().stream()
                    .flatMap(node ->
                        node
                            .status()
                            .addr()
                            .filter(ours::has)
                            .map(ip -> "node " + node.id() + " has " + ip)
                            .stream())))
        .findFirst();
  }

  private static Stream<IpPrefix> ipv6Subnets(Optional<IpamOptions> ipam) {
    return OverlayPools.of(ipam).ipv6Configs().stream()
        .flatMap(pool -> pool.subnet().flatMap(IpPrefix::parse).stream());
  }

  private static void checkPool(IpamConfig pool) {
    Subnet subnet = parseChecked("subnet", pool.subnet().orElse(""));
    ReservedSubnets.overlapping(subnet)
        .ifPresent(reserved -> {
          throw RejectedException.badParameter(
              "subnet " + subnet + " overlaps the reserved range " + reserved + ": choose another");
        });
    pool.range()
        .ifPresent(range ->
            require(
                parseChecked("range", range).length() >= subnet.length(),
                "subnet " + subnet + " does not contain range " + range));
    pool.gateway()
        .ifPresent(gateway -> {
          long address = Ipv4.parse(gateway).orElse(-1);
          require(
              subnet.hasHost(address),
              "gateway " + gateway + " is not a host address of subnet " + subnet);
        });
  }

  private static Subnet parseChecked(String field, String cidr) {
    require(Subnet.parse(cidr).isPresent(), "invalid " + field + " " + cidr);
    Subnet subnet = Subnet.of(cidr);
    require(
        subnet.length() <= MAX_PREFIX,
        field
            + " "
            + cidr
            + " is too small: an overlay network needs a /"
            + MAX_PREFIX
            + " or larger");
    return subnet;
  }
}
