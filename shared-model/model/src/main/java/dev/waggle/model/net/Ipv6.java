package dev.waggle.model.net;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** IPv6 addresses, from their text to an unsigned number and back; never looks a name up. */
public final class Ipv6 {
  private static final int GROUPS = 8;
  private static final Pattern HEX = Pattern.compile("[0-9a-fA-F]{1,4}");

  private Ipv6() {}

  /** Parses hexadecimal groups. Returns empty for brackets, a zone or an embedded IPv4 part. */
  public static Optional<BigInteger> parse(String text) {
    int gap = text.indexOf("::");
    List<String> groups = new ArrayList<>(groups(gap < 0 ? text : text.substring(0, gap)));
    if (gap >= 0) {
      List<String> tail = groups(text.substring(gap + 2));
      groups.addAll(Collections.nCopies(Math.max(1, GROUPS - groups.size() - tail.size()), "0"));
      groups.addAll(tail);
    }
    if (groups.size() != GROUPS || !groups.stream().allMatch(HEX.asMatchPredicate())) {
      return Optional.empty();
    }
    BigInteger number = BigInteger.ZERO;
    for (String group : groups) {
      number = number.shiftLeft(16).or(new BigInteger(group, 16));
    }
    return Optional.of(number);
  }

  private static List<String> groups(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split(":", -1));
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
