package dev.waggle.model.net;

import java.math.BigInteger;
import java.util.Optional;

/**
 * The IPv6 side of an overlay network. Nothing is allocated there: who has the n-th IPv4 address of
 * the span has the n-th IPv6 address of the range.
 */
public record Ipv6Pool(
    IpPrefix prefix, IpPrefix range, Optional<String> chosenGateway, Subnet span) {
  private static final int MORE_BITS = 128 - 32;

  /** The least MTU that IPv6 allows. */
  public static final int LEAST_MTU = 1_280;

  /** Whether that IPv4 address has an IPv6 one here. */
  public boolean pairs(String ipv4) {
    return span.contains(Ipv4.number(ipv4));
  }

  /** In CIDR form. */
  public String subnet() {
    return prefix.text();
  }

  /** Of a network that is allocated. */
  public String gateway() {
    return chosenGateway.orElseThrow();
  }

  /** The address that goes with one of IPv4. */
  public String address(String ipv4) {
    return Ipv6.text(range.first().add(BigInteger.valueOf(Ipv4.number(ipv4) - span.first())));
  }

  /** The same for a part of the span. */
  public String addresses(Subnet part) {
    return address(Ipv4.text(part.first())) + "/" + (part.length() + MORE_BITS);
  }

  /** The way back; empty if the text goes with no IPv4 address. */
  public Optional<String> ipv4(String address) {
    return Ipv6.parse(address)
        .map(number -> number.subtract(range.first()))
        .filter(
            offset -> offset.signum() >= 0 && offset.compareTo(BigInteger.valueOf(span.size())) < 0)
        .map(offset -> Ipv4.text(span.first() + offset.longValue()));
  }

  /** Why not every IPv4 address has its own. */
  public Optional<String> lack() {
    int longest = span.length() + MORE_BITS;
    return range.length() <= longest
        ? Optional.empty()
        : Optional.of(
            "%s has fewer addresses than %s: specify a /%s or larger"
                .formatted(range.text(), span, longest));
  }
}
