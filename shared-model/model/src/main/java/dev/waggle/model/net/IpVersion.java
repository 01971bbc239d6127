package dev.waggle.model.net;

import java.util.Optional;

/** An IP address family. */
public enum IpVersion {
  V4,
  V6;

  /** Returns the family of an address with an optional port, or empty for a host name. */
  public static Optional<IpVersion> of(String address) {
    String host = HostAndPort.parseWithDefault(address).host();
    return IpPrefix.parseAddress(host).map(ip -> ip.isIpv6() ? V6 : V4);
  }

  @Override
  public String toString() {
    return this == V4 ? "IPv4" : "IPv6";
  }
}
