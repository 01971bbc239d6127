package dev.waggle.model.validation;

import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6;
import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Pattern;

/** Addresses that begin alike, such as {@code 10.0.1.0/24}; never looks a name up. */
record IpPrefix(String text, BigInteger bits, int width, int length) {
  private static final int V4 = 32;
  private static final int V6 = 128;

  private static final Pattern DECIMAL = Pattern.compile("0|[1-9][0-9]{0,2}");

  /** From CIDR form; the address may have bits beyond the prefix. */
  static Optional<IpPrefix> parse(String text) {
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
  static Optional<IpPrefix> parseAddress(String text) {
    return text.indexOf(':') < 0 ? parseV4(text) : parseV6(text);
  }

  private static Optional<IpPrefix> parseV4(String text) {
    return Ipv4.parse(text).stream()
        .mapToObj(bits -> new IpPrefix(text, BigInteger.valueOf(bits), V4, V4))
        .findFirst();
  }

  private static Optional<IpPrefix> parseV6(String text) {
    return Ipv6.parse(text).map(bits -> new IpPrefix(text, bits, V6, V6));
  }

  boolean contains(IpPrefix other) {
    int rest = width - length;
    return width == other.width
        && length <= other.length
        && bits.shiftRight(rest).equals(other.bits.shiftRight(rest));
  }
}
