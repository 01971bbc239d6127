package dev.waggle.model.net;

import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Pattern;

/** Addresses that begin alike, such as {@code 10.0.1.0/24}; never looks a name up. */
public record IpPrefix(String text, BigInteger bits, int width, int length) {
  private static final int V4 = 32;
  private static final int V6 = 128;

  private static final Pattern DECIMAL = Pattern.compile("0|[1-9][0-9]{0,2}");

  /** From CIDR form; the address may have bits beyond the prefix. */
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

  /** A single address. */
  public static Optional<IpPrefix> parseAddress(String text) {
    return Ipv6.is(text) ? parseV6(text) : parseV4(text);
  }

  private static Optional<IpPrefix> parseV4(String text) {
    return Ipv4.parse(text).stream()
        .mapToObj(bits -> new IpPrefix(text, BigInteger.valueOf(bits), V4, V4))
        .findFirst();
  }

  private static Optional<IpPrefix> parseV6(String text) {
    return Ipv6.parse(text).map(bits -> new IpPrefix(text, bits, V6, V6));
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

  /** False for a text that is no address. */
  public boolean has(String address) {
    return parseAddress(address).filter(this::contains).isPresent();
  }

  /** The lowest address. */
  public BigInteger first() {
    return bits.shiftRight(width - length).shiftLeft(width - length);
  }
}
