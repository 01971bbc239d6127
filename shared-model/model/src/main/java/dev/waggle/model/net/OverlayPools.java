package dev.waggle.model.net;

import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.model.spec.network.IpamOptions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The subnets of an overlay network. An engine's bridge takes only one for IPv4, so it gets their
 * <em>span</em>: the smallest subnet that holds them all.
 */
public record OverlayPools(List<IpamConfig> configs) {
  /** The shortest prefix of a span of several subnets. No other network can lie within a span. */
  public static final int WIDEST_SPAN = 12;

  /** One IPv4 subnet, and the range of it that addresses are allocated from. */
  public record Pool(Subnet subnet, Subnet range) {}

  public static OverlayPools of(Optional<IpamOptions> ipam) {
    return new OverlayPools(ipam.flatMap(IpamOptions::configs).orElse(List.of()));
  }

  /** Whether all versions support these pools: one IPv4 subnet without auxiliary addresses. */
  public boolean isPlain() {
    return configs.size() <= 1
        && ipv6Configs().isEmpty()
        && configs.stream().allMatch(one -> one.auxiliaryOrEmpty().isEmpty());
  }

  /** The IPv4 pools, in the order of allocation. */
  public List<Pool> ipv4() {
    List<Pool> pools = new ArrayList<>();
    for (IpamConfig config : configs) {
      config
          .subnet()
          .flatMap(Subnet::parse)
          .ifPresent(subnet ->
              pools.add(new Pool(subnet, config.range().flatMap(Subnet::parse).orElse(subnet))));
    }
    return pools;
  }

  public Optional<Subnet> span() {
    return ipv4().stream().map(Pool::subnet).reduce(Subnet::span);
  }

  /** The IPv6 pools. A valid network has at most one. */
  public List<IpamConfig> ipv6Configs() {
    return configs.stream().filter(IpamConfig::isIpv6).toList();
  }

  /** The IPv6 pool; empty unless the network has both IPv4 and IPv6 subnets. */
  public Optional<Ipv6Pool> ipv6() {
    for (IpamConfig config : configs) {
      Optional<IpPrefix> prefix = config.subnet().filter(Ipv6::isIpv6).flatMap(IpPrefix::parse);
      if (prefix.isPresent()) {
        IpPrefix range = config.range().flatMap(IpPrefix::parse).orElse(prefix.get());
        return span().map(span -> new Ipv6Pool(prefix.get(), range, config.gateway(), span));
      }
    }
    return Optional.empty();
  }

  /** Whether a container may have the address. */
  public boolean hasHost(long address) {
    return ipv4().stream().anyMatch(pool -> pool.subnet().hasHost(address))
        && numbers(gateways()).noneMatch(gateway -> gateway == address);
  }

  /** Addresses never allocated: both ends of each subnet, gateways and auxiliary addresses. */
  public Set<Long> reserved() {
    Set<Long> all = new HashSet<>();
    ipv4().forEach(pool -> all.addAll(List.of(pool.subnet().first(), pool.subnet().last())));
    numbers(gateways()).forEach(all::add);
    numbers(configs.stream().flatMap(one -> one.auxiliaryOrEmpty().values().stream()))
        .forEach(all::add);
    return all;
  }

  private Stream<String> gateways() {
    return configs.stream().flatMap(one -> one.gateway().stream());
  }

  /** An IPv6 address counts as the IPv4 address that maps to it. */
  private LongStream numbers(Stream<String> addresses) {
    Optional<Ipv6Pool> ipv6 = ipv6();
    return addresses
        .map(ip -> ipv6.flatMap(pool -> pool.ipv4(ip)).orElse(ip))
        .flatMapToLong(ip -> Ipv4.parse(ip).stream());
  }
}
