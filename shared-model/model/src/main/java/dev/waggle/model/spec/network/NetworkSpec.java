package dev.waggle.model.spec.network;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Driver;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The user-defined part of a network. */
@RecordBuilder
public record NetworkSpec(
    Optional<String> name,
    Optional<Map<String, String>> labels,
    Optional<Driver> driverConfiguration,
    Optional<Boolean> ipv6Enabled,
    Optional<Boolean> internal,
    Optional<Boolean> attachable,
    Optional<Boolean> ingress,
    Optional<IpamOptions> ipamOptions,
    Optional<ConfigFrom> configFrom,
    Optional<String> scope,
    Extra extra)
    implements NetworkSpecBuilder.With {
  public NetworkSpec {
    labels = labels.map(Copies::of);
  }

  public String nameOrEmpty() {
    return name.orElse("");
  }

  public Map<String, String> labelsOrEmpty() {
    return labels.orElse(Map.of());
  }

  public boolean isIngress() {
    return ingress.orElse(false);
  }

  public boolean isAttachable() {
    return attachable.orElse(false);
  }

  public boolean isInternal() {
    return internal.orElse(false);
  }

  /** An IPv6 subnet implies IPv6, because {@code docker stack deploy} cannot send the flag. */
  public boolean asksForIpv6() {
    return ipv6Enabled.orElse(false)
        || ipamOptions.flatMap(IpamOptions::configs).orElse(List.of()).stream()
            .anyMatch(IpamConfig::isIpv6);
  }
}
