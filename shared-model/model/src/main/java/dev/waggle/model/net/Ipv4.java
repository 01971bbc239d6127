package dev.waggle.model.net;

import java.net.Inet4Address;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.OptionalLong;

/** IPv4 addresses, from their dotted text to an unsigned number and back; never looks a name up. */
public final class Ipv4 {
  /** For a name in {@code /etc/hosts} that must lead nowhere: each connection fails at once. */
  public static final String NOWHERE = "255.255.255.255";

  private static final HexFormat MAC = HexFormat.ofDelimiter(":");

  private Ipv4() {}

  /** Parses dotted decimal notation. Returns empty for any other text. */
  public static OptionalLong parse(String text) {
    try {
      Inet4Address address = Inet4Address.ofLiteral(text);
      // The JDK also takes "1.2.3" and leading zeros, which Docker refuses.
      return address.getHostAddress().equals(text)
          ? OptionalLong.of(Integer.toUnsignedLong(ByteBuffer.wrap(address.getAddress()).getInt()))
          : OptionalLong.empty();
    } catch (IllegalArgumentException _) {
      return OptionalLong.empty();
    }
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

  /** Strips the prefix length, if any: {@code 10.0.1.5/24} becomes {@code 10.0.1.5}. */
  public static String withoutLength(String cidr) {
    int slash = cidr.indexOf('/');
    return slash < 0 ? cidr : cidr.substring(0, slash);
  }

  /** Derives an overlay MAC address from the IP address, so that no node has to learn it. */
  public static String mac(String address) {
    return "02:42:" + MAC.formatHex(ByteBuffer.allocate(4).putInt((int) number(address)).array());
  }
}
