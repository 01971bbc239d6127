package dev.waggle.model.net;

import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Pattern;

/** An IPv4 or IPv6 prefix, such as {@code 10.0.1.0/24}. Parsing does no DNS lookup. */
public record IpPrefix(String text, BigInteger bits, int width, int length) {
  private static final int V4 = 32;
  private static final int V6 = 128;

  private static final Pattern DECIMAL = Pattern.compile("0|[1-9][0-9]{0,2}");

  /** Parses CIDR notation. The address may have host bits set. */
  public static Optional<IpPrefix> parse(String text) {
    int slash = text.indexOf('/');
    if (slash < 0 || !DECIMAL.matcher(text.substring(slash + 1)).matches()) {
      return Optional.empty();
    }
    int length = Integer.parseInt(text.substring(slash + 1));
    return parseAddress(text.substring(0, slash))
        .filter(a -> length <= a.width)
        .map(a -> new IpPrefix(text, a.bits, a.width, length));
  }

  /** Parses a single address as a prefix of full length. */
  public static Optional<IpPrefix> parseAddress(String text) {
    return Ipv6.isIpv6(text) ? parseV6(text) : parseV4(text);
  }

  private static Optional<IpPrefix> parseV4(String text) {
    return Ipv4.parse(text).stream()
        .mapToObj(bits -> new IpPrefix(text, BigInteger.valueOf(bits), V4, V4))
        .findFirst();
  }

  private static Optional<IpPrefix> parseV6(String text) {
    return Ipv6.parse(text).map(bits -> new IpPrefix(text, bits, V6, V6));
  }

  boolean isIpv6() {
    return width == V6;
  }

  public boolean contains(IpPrefix other) {
    int rest = width - length;
    return width == other.width
        && length <= other.length
        && bits.shiftRight(rest).equals(other.bits.shiftRight(rest));
  }

  /**
   * @throws IllegalArgumentException if the text is not in CIDR form
   */
  public static IpPrefix of(String cidr) {
    return parse(cidr).orElseThrow(() -> new IllegalArgumentException("invalid subnet: " + cidr));
  }

  public boolean overlaps(IpPrefix other) {
    return contains(other) || other.contains(this);
  }

  /** Whether the prefix contains the address. False if the address is malformed. */
  public boolean has(String address) {
    return parseAddress(address).filter(this::contains).isPresent();
  }

  /** The lowest address. */
  public BigInteger first() {
    return bits.shiftRight(width - length).shiftLeft(width - length);
  }
}
