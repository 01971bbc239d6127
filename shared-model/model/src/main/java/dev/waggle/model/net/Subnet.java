package dev.waggle.model.net;

import java.util.Optional;

/**
 * An IPv4 subnet, such as {@code 10.0.1.0/24}.
 *
 * @param first the lowest address; bits beyond the prefix are dropped
 * @param length of the prefix, 0 to 32
 */
public record Subnet(long first, int length) implements Comparable<Subnet> {
  public Subnet {
    if (length < 0 || length > 32) {
      throw new IllegalArgumentException("invalid prefix length: " + length);
    }
    first &= -(1L << (32 - length));
  }

  /** Parses CIDR notation. Returns empty for any other text. */
  public static Optional<Subnet> parse(String cidr) {
    return IpPrefix.parse(cidr)
        .filter(prefix -> !prefix.isIpv6())
        .map(prefix -> new Subnet(prefix.bits().longValue(), prefix.length()));
  }

  /**
   * @throws IllegalArgumentException if the text is not in CIDR form
   */
  public static Subnet of(String cidr) {
    return parse(cidr)
        .orElseThrow(() -> new IllegalArgumentException("invalid IPv4 subnet: " + cidr));
  }

  /** The number of addresses, including the network and broadcast addresses. */
  public long size() {
    return 1L << (32 - length);
  }

  public long last() {
    return first + size() - 1;
  }

  public boolean contains(long address) {
    return first <= address && address <= last();
  }

  public boolean overlaps(Subnet other) {
    return first <= other.last() && other.first <= last();
  }

  /** Whether the address is in the subnet, and is not its network or broadcast address. */
  public boolean hasHost(long address) {
    return first < address && address < last();
  }

  /** Returns the smallest subnet that contains both subnets. */
  public Subnet span(Subnet other) {
    int common = Integer.numberOfLeadingZeros((int) (first ^ other.first));
    return new Subnet(first, Math.min(common, Math.min(length, other.length)));
  }

  @Override
  public int compareTo(Subnet other) {
    return first == other.first
        ? Integer.compare(length, other.length)
        : Long.compare(first, other.first);
  }

  @Override
  public String toString() {
    return Ipv4.text(first) + "/" + length;
  }
}
