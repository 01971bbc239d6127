package dev.waggle.manager.adapter.node;

import dev.waggle.manager.adapter.node.SystemInterface.Kind;
import dev.waggle.node.host.Routing;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads this machine's network interfaces. */
public final class SystemInterfaces {
  private static final Path DEVICES = Path.of("/sys/class/net");
  private static final Pattern CONTAINERS =
      Pattern.compile("docker0|docker_gwbridge|br-[0-9a-f]{12}|veth[0-9a-f]{7}");

  /** Ten suffice, because a scan fails only if an interface disappears during that brief scan. */
  private static final int TRIES = 10;

  private SystemInterfaces() {}

  /** One scan of all interfaces. Fails if an interface disappears meanwhile. */
  interface Scan {
    List<SystemInterface> all() throws IOException;
  }

  /**
   * All interfaces in the kernel's order, without their temporary addresses.
   *
   * @throws UncheckedIOException if they cannot be read
   */
  public static List<SystemInterface> read() {
    TemporaryAddresses temporary = TemporaryAddresses.read();
    return read(() ->
        NetworkInterface.networkInterfaces()
            .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
            .map(nic -> read(nic, temporary))
            .toList());
  }

  /** Retries if a scan fails: interfaces of containers come and go at any time. */
  static List<SystemInterface> read(Scan scan) {
    for (int tries = 1; ; tries++) {
      try {
        return scan.all();
      } catch (IOException | UncheckedIOException e) {
        if (tries == TRIES) {
          throw new UncheckedIOException(
              "cannot read the network interfaces: " + e.getMessage(),
              e instanceof UncheckedIOException unchecked ? unchecked.getCause() : (IOException) e);
        }
      }
    }
  }

  /** Returns the source address for a peer; empty if there is no route. Sends nothing. */
  public static Optional<String> sourceFor(InetSocketAddress peer) {
    return Optional.ofNullable(peer.getAddress())
        .flatMap(Routing::source)
        .filter(own -> !own.isAnyLocalAddress() && !own.isLinkLocalAddress())
        .map(own -> TemporaryAddresses.read().stableFor(own).orElse(NetUtil.toAddressString(own)));
  }

  /** Returns this machine's stable address if the peer would see a temporary one. */
  public static Optional<String> stableSourceFor(InetSocketAddress peer) {
    return Optional.ofNullable(peer.getAddress())
        .flatMap(Routing::source)
        .flatMap(TemporaryAddresses.read()::stableFor);
  }

  private static SystemInterface read(NetworkInterface nic, TemporaryAddresses temporary) {
    try {
      return new SystemInterface(
          nic.getName(),
          nic.isUp(),
          kind(nic),
          nic.inetAddresses().filter(address -> !temporary.has(address)).toList());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the network interface " + nic.getName(), e);
    }
  }

  private static Kind kind(NetworkInterface nic) throws IOException {
    if (nic.isLoopback()) {
      return Kind.LOOPBACK;
    }
    if (CONTAINERS.matcher(nic.getName()).matches()) {
      return Kind.CONTAINERS;
    }
    return Files.exists(DEVICES.resolve(nic.getName()).resolve("device"))
        ? Kind.DEVICE
        : Kind.OTHER;
  }
}
