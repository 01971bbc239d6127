package dev.waggle.model.net;

import java.math.BigInteger;
import java.util.Optional;

/**
 * The IPv6 pool of an overlay network. IPv6 addresses are derived, not allocated: the n-th IPv4
 * address of {@code span}, which covers all its IPv4 subnets, maps to the n-th of the range.
 */
public record Ipv6Pool(
    IpPrefix prefix, IpPrefix range, Optional<String> chosenGateway, Subnet span) {
  private static final int EXTRA_BITS = 128 - 32;

  /** The smallest MTU that IPv6 allows. */
  public static final int MIN_MTU = 1_280;

  public boolean maps(String ipv4) {
    return span.contains(Ipv4.number(ipv4));
  }

  public String subnet() {
    return prefix.text();
  }

  /** Returns the gateway. The network must be allocated. */
  public String gateway() {
    return chosenGateway.orElseThrow();
  }

  /** Maps an IPv4 address to its IPv6 address. */
  public String address(String ipv4) {
    return Ipv6.text(range.first().add(BigInteger.valueOf(Ipv4.number(ipv4) - span.first())));
  }

  /** Maps an IPv4 subnet of the span to its IPv6 prefix. */
  public String addresses(Subnet part) {
    return address(Ipv4.text(part.first())) + "/" + (part.length() + EXTRA_BITS);
  }

  /** Maps an IPv6 address back to its IPv4 address, if it has one. */
  public Optional<String> ipv4(String address) {
    return Ipv6.parse(address)
        .map(number -> number.subtract(range.first()))
        .filter(
            offset -> offset.signum() >= 0 && offset.compareTo(BigInteger.valueOf(span.size())) < 0)
        .map(offset -> Ipv4.text(span.first() + offset.longValue()));
  }

  /** Returns an error if the range is too small to map every IPv4 address. */
  public Optional<String> sizeError() {
    int maxLength = span.length() + EXTRA_BITS;
    return range.length() <= maxLength
        ? Optional.empty()
        : Optional.of(
            "%s has fewer addresses than %s: specify a /%s or larger"
                .formatted(range.text(), span, maxLength));
  }
}
