package dev.waggle.model.api;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.network.IpamConfig;
import java.util.Map;
import java.util.Optional;

/** One address pool, as the {@code /networks} endpoints represent it. */
public record NetworkIpamConfig(
    Optional<String> subnet,
    Optional<String> ipRange,
    Optional<String> gateway,
    Optional<Map<String, String>> auxiliaryAddresses,
    Extra extra) {
  public NetworkIpamConfig {
    auxiliaryAddresses = auxiliaryAddresses.map(Copies::of);
  }

  public static NetworkIpamConfig of(IpamConfig pool) {
    return new NetworkIpamConfig(
        pool.subnet(), pool.range(), pool.gateway(), pool.auxiliaryAddresses(), Extra.NONE);
  }

  /** Converts to the spec's representation, dropping empty values. */
  public IpamConfig toSpec() {
    return new IpamConfig(
        subnet,
        ipRange.filter(text -> !text.isEmpty()),
        gateway.filter(text -> !text.isEmpty()),
        auxiliaryAddresses.filter(all -> !all.isEmpty()),
        Extra.NONE);
  }
}
