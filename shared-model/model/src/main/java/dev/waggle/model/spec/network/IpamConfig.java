package dev.waggle.model.spec.network;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import java.util.Map;
import java.util.Optional;

/** One pool of addresses: networks in CIDR form, the gateway as an address. */
public record IpamConfig(
    Optional<String> subnet,
    Optional<String> range,
    Optional<String> gateway,
    Optional<Map<String, String>> auxiliaryAddresses,
    Extra extra) {
  public IpamConfig {
    auxiliaryAddresses = auxiliaryAddresses.map(Copies::of);
  }

  public IpamConfig(
      Optional<String> subnet, Optional<String> range, Optional<String> gateway, Extra extra) {
    this(subnet, range, gateway, Optional.empty(), extra);
  }

  /** The reserved addresses, by name. */
  public Map<String, String> auxiliaryOrEmpty() {
    return auxiliaryAddresses.orElse(Map.of());
  }

  public boolean isIpv6() {
    return subnet.filter(cidr -> cidr.contains(":")).isPresent();
  }
}
