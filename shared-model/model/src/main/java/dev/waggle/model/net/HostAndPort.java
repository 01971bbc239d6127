package dev.waggle.model.net;

import java.util.Optional;

/**
 * A host and a port as text.
 *
 * @param host without the brackets of an IPv6 address
 */
public record HostAndPort(String host, String port) {
  /** Docker's default swarm port. */
  public static final String DEFAULT_PORT = "2377";

  /** {@code host:port} or {@code [host]:port}; empty for any other form. */
  public static Optional<HostAndPort> parse(String text) {
    int colon = text.lastIndexOf(':');
    if (colon < 0) {
      return Optional.empty();
    }
    String host = text.substring(0, colon);
    String port = text.substring(colon + 1);
    if (host.startsWith("[") && host.endsWith("]")) {
      return Optional.of(new HostAndPort(host.substring(1, host.length() - 1), port));
    }
    return host.contains(":") || host.contains("[") || host.contains("]")
        ? Optional.empty()
        : Optional.of(new HostAndPort(host, port));
  }

  /** As {@link #parse}, with the default port where none is given. */
  public static HostAndPort parseWithDefault(String text) {
    return parse(text)
        .map(h -> h.port().isEmpty() ? new HostAndPort(h.host(), DEFAULT_PORT) : h)
        .orElseGet(() -> new HostAndPort(text.replaceAll("^\\[|\\]$", ""), DEFAULT_PORT));
  }

  /** Whether the host looks like a name or an address, and the port is a valid number. */
  public boolean isWellFormed() {
    return host.matches("[\\w.:%-]{1,253}")
        && port.matches("\\d{1,5}")
        && Integer.parseInt(port) <= 65_535;
  }

  /** {@code host:port}, an IPv6 address in brackets. */
  @Override
  public String toString() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }
}
