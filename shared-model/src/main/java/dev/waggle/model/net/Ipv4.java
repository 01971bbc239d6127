package dev.waggle.model.net;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** IPv4 addresses, from their dotted text to an unsigned number and back; never looks a name up. */
public final class Ipv4 {
  private static final Pattern DOTTED =
      Pattern.compile("((0|[1-9][0-9]{0,2})\\.){3}(0|[1-9][0-9]{0,2})");

  private Ipv4() {}

  /** Empty for any other text than four numbers of 0 to 255. */
  public static OptionalLong parse(String text) {
    if (!DOTTED.matcher(text).matches()) {
      return OptionalLong.empty();
    }
    long number = 0;
    for (String part : text.split("\\.")) {
      int octet = Integer.parseInt(part);
      if (octet > 255) {
        return OptionalLong.empty();
      }
      number = number << 8 | octet;
    }
    return OptionalLong.of(number);
  }

  /**
   * @throws IllegalArgumentException if the text is no address
   */
  public static long number(String text) {
    return parse(text)
        .orElseThrow(() -> new IllegalArgumentException("invalid IPv4 address: " + text));
  }

  public static String text(long number) {
    return (number >> 24 & 255)
        + "."
        + (number >> 16 & 255)
        + "."
        + (number >> 8 & 255)
        + "."
        + (number & 255);
  }

  /** {@code 10.0.1.5} of {@code 10.0.1.5/24}; an address without a length stays as it is. */
  public static String withoutLength(String cidr) {
    int slash = cidr.indexOf('/');
    return slash < 0 ? cidr : cidr.substring(0, slash);
  }

  /** The MAC address that goes with an address on an overlay, so that no node has to learn it. */
  public static String mac(String address) {
    return "02:42:"
        + HexFormat.ofDelimiter(":")
            .formatHex(ByteBuffer.allocate(4).putInt((int) number(address)).array());
  }
}
