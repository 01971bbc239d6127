package dev.waggle.model.net;

import java.util.Optional;

/** An IP address family. */
public enum IpVersion {
  V4,
  V6;

  /** Returns the family of an address with an optional port, or empty for a host name. */
  public static Optional<IpVersion> of(String address) {
    String host = HostAndPort.parseWithDefault(address).host();
    return Ipv4.parse(host).isPresent() ? Optional.of(V4) : Ipv6.parse(host).map(_ -> V6);
  }

  @Override
  public String toString() {
    return this == V4 ? "IPv4" : "IPv6";
  }
}
