package dev.waggle.model.spec.network;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/** How a service is reached. */
@RecordBuilder
public record EndpointSpec(Optional<String> mode, Optional<List<PortConfig>> ports, Extra extra)
    implements EndpointSpecBuilder.With {
  public EndpointSpec {
    ports = ports.map(Copies::of);
  }

  public static final EndpointSpec EMPTY =
      new EndpointSpec(Optional.empty(), Optional.empty(), Extra.NONE);

  public ResolutionMode modeOrDefault() {
    return mode.flatMap(ResolutionMode::fromApi).orElse(ResolutionMode.VIP);
  }

  public List<PortConfig> portsOrEmpty() {
    return ports.orElse(List.of());
  }

  public EndpointSpec withMode(String mode) {
    return withMode(Optional.of(mode));
  }

  public EndpointSpec withPorts(List<PortConfig> ports) {
    return withPorts(Optional.of(ports));
  }

  /** Whether a port is published on every node. */
  public boolean needsIngress() {
    return portsOrEmpty().stream()
        .anyMatch(port -> port.publishModeOrDefault() == PublishMode.INGRESS);
  }
}
