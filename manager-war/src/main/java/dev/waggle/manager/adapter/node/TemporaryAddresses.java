package dev.waggle.manager.adapter.node;

import dev.waggle.model.net.Ipv6;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The privacy addresses of IPv6 (RFC 8981). The kernel prefers them as the source of a connection,
 * but each lasts only a day or until a reboot. So no node advertises one.
 *
 * @param table the lines of {@code /proc/net/if_inet6}
 */
record TemporaryAddresses(List<String> table) {
  private static final int FLAGS = 4;
  private static final int TEMPORARY = 0x01;
  private static final int DIGITS = 32;

  static TemporaryAddresses read() {
    try {
      return new TemporaryAddresses(Files.readAllLines(Path.of("/proc/net/if_inet6")));
    } catch (IOException _) {
      return new TemporaryAddresses(List.of()); // a kernel without IPv6
    }
  }

  boolean has(InetAddress address) {
    return table.stream()
        .anyMatch(line -> line.startsWith(hex(address) + " ") && isTemporary(line));
  }

  /** Returns the stable address in the same /64; empty unless the given address is temporary. */
  Optional<String> stableFor(InetAddress address) {
    if (!has(address)) {
      return Optional.empty();
    }
    return table.stream()
        .filter(line -> !isTemporary(line) && line.regionMatches(0, hex(address), 0, DIGITS / 2))
        .min(String::compareTo)
        .map(line -> Ipv6.text(new BigInteger(line.substring(0, DIGITS), 16)));
  }

  private static boolean isTemporary(String line) {
    return (Integer.parseInt(line.split(" +")[FLAGS], 16) & TEMPORARY) != 0;
  }

  private static String hex(InetAddress address) {
    return HexFormat.of().formatHex(address.getAddress());
  }
}
