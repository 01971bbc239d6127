package dev.waggle.cli.doctor;

import dev.waggle.node.host.Routing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;

/**
 * A host and a port.
 *
 * @param host without the brackets of an IPv6 address
 */
record Endpoint(String host, int port) {
  static final int CLUSTER_PORT = 2377;

  /** Parses {@code HOST}, {@code HOST:PORT} or {@code [HOST]:PORT}. The default port is 2377. */
  static Endpoint of(String text) {
    boolean hasPort = text.matches("(\\[.*]|[^:]*):\\d{1,5}");
    int colon = hasPort ? text.lastIndexOf(':') : text.length();
    return new Endpoint(
        text.substring(0, colon).replaceAll("^\\[|]$", ""),
        hasPort ? Integer.parseInt(text.substring(colon + 1)) : CLUSTER_PORT);
  }

  Endpoint withPort(int other) {
    return new Endpoint(host, other);
  }

  InetSocketAddress address() throws IOException {
    return new InetSocketAddress(Routing.resolve(host), port);
  }

  boolean isOfThisMachine() {
    try {
      InetAddress address = InetAddress.getByName(host);
      return address.isAnyLocalAddress()
          || address.isLoopbackAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
