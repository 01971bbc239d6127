package dev.waggle.model.api;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.OverlayPools;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A network's IPAM settings, as the {@code /networks} endpoints represent them. */
public record NetworkIpam(
    Optional<String> driver,
    Optional<Map<String, String>> options,
    Optional<List<NetworkIpamConfig>> config,
    Extra extra) {
  public NetworkIpam {
    options = options.map(Copies::of);
    config = config.map(Copies::of);
  }

  public OverlayPools pools() {
    return new OverlayPools(
        config.orElse(List.of()).stream().map(NetworkIpamConfig::toSpec).toList());
  }
}
