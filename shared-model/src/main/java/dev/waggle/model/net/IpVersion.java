package dev.waggle.model.net;

import java.util.Optional;

/** The two families of addresses, named as messages name them. */
public enum IpVersion {
  V4,
  V6;

  /** Of an address with or without a port; empty for a name. */
  public static Optional<IpVersion> of(String address) {
    String host = HostAndPort.parseWithDefault(address).host();
    return Ipv4.parse(host).isPresent() ? Optional.of(V4) : Ipv6.parse(host).map(any -> V6);
  }

  @Override
  public String toString() {
    return this == V4 ? "IPv4" : "IPv6";
  }
}
