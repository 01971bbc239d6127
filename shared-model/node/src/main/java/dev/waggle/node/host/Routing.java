package dev.waggle.node.host;

import dev.waggle.model.net.HostAndPort;
import dev.waggle.model.net.Ipv6;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.Optional;
import java.util.stream.Stream;

/** Asks the kernel for its routes. Nothing is sent. */
public final class Routing {
  private static final int ANY_PORT = 9;

  private Routing() {}

  /** Returns the local source address of the route to the target, if there is a route. */
  public static Optional<InetAddress> source(InetAddress target) {
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(target, ANY_PORT));
      return Optional.ofNullable(socket.getLocalAddress());
    } catch (SocketException | UncheckedIOException | UnsupportedAddressTypeException _) {
      return Optional.empty();
    }
  }

  /** Returns the host's first routable address. Java prefers IPv4, even on IPv6-only hosts. */
  public static InetAddress resolve(String host) throws UnknownHostException {
    InetAddress[] all = InetAddress.getAllByName(host);
    return Stream.of(all)
        .filter(one -> all.length == 1 || source(one).isPresent())
        .findFirst()
        .orElse(all[0]);
  }

  /** Replaces the host of {@code HOST:PORT} if Java would not pick {@link #resolve}'s address. */
  public static String dialable(String address) {
    HostAndPort given = HostAndPort.parseWithDefault(address);
    try {
      InetAddress routed = resolve(given.host());
      return routed.equals(InetAddress.getByName(given.host()))
          ? address
          : new HostAndPort(Ipv6.canonical(routed.getHostAddress()), given.port()).toString();
    } catch (UnknownHostException _) {
      return address; // the connect will report the error
    }
  }
}
