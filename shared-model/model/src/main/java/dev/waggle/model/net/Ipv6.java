package dev.waggle.model.net;

import java.math.BigInteger;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** IPv6 addresses, from their text to an unsigned number and back; never looks a name up. */
public final class Ipv6 {
  private static final int GROUPS = 8;
  private static final Pattern HEX_GROUPS =
      Pattern.compile("\\p{XDigit}{0,4}(?::\\p{XDigit}{0,4}){2,8}");
  private static final BigInteger MAPPED = BigInteger.valueOf(0xffffL << Integer.SIZE);

  private Ipv6() {}

  /** Parses hexadecimal groups. Returns empty for brackets, a zone or an embedded IPv4 part. */
  public static Optional<BigInteger> parse(String text) {
    if (!HEX_GROUPS.matcher(text).matches()) {
      return Optional.empty();
    }
    try {
      InetAddress address = InetAddress.ofLiteral(text);
      BigInteger number = new BigInteger(1, address.getAddress());
      // The JDK turns ::ffff:0:0/96 into IPv4.
      return Optional.of(address instanceof Inet4Address ? number.or(MAPPED) : number);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Formats an address as Docker and Linux do (RFC 5952). */
  public static String text(BigInteger number) {
    List<String> groups = new ArrayList<>();
    int longest = 0;
    int end = 0;
    int zeros = 0;
    for (int i = 1; i <= GROUPS; i++) {
      int group = number.shiftRight(16 * (GROUPS - i)).intValue() & 0xffff;
      groups.add(Integer.toHexString(group));
      zeros = group == 0 ? zeros + 1 : 0;
      if (zeros > longest) {
        longest = zeros;
        end = i;
      }
    }
    return longest < 2
        ? String.join(":", groups)
        : String.join(":", groups.subList(0, end - longest))
            + "::"
            + String.join(":", groups.subList(end, GROUPS));
  }

  /** Normalizes an IPv6 address for comparison. Returns any other text unchanged. */
  public static String canonical(String host) {
    return host.indexOf(':') < 0 ? host : parse(host).map(Ipv6::text).orElse(host);
  }

  public static boolean isIpv6(String text) {
    return text.indexOf(':') >= 0;
  }

  /** Whether the address is not loopback, link-local, multicast or IPv4-mapped. */
  public static boolean isRoutable(BigInteger address) {
    int first = address.shiftRight(112).intValue();
    return first != 0 && first < 0xff00 && (first & 0xffc0) != 0xfe80;
  }
}
