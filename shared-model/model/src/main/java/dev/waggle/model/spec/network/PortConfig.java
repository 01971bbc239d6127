package dev.waggle.model.spec.network;

import dev.waggle.model.meta.Extra;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/** A published port. */
@RecordBuilder
public record PortConfig(
    Optional<String> name,
    Optional<String> protocol,
    Optional<Long> targetPort,
    Optional<Long> publishedPort,
    Optional<String> publishMode,
    Extra extra)
    implements PortConfigBuilder.With {
  public PortProtocol protocolOrDefault() {
    return protocol.flatMap(PortProtocol::fromApi).orElse(PortProtocol.TCP);
  }

  public PublishMode publishModeOrDefault() {
    return publishMode.flatMap(PublishMode::fromApi).orElse(PublishMode.INGRESS);
  }

  public long targetPortOrZero() {
    return targetPort.orElse(0L);
  }

  /** The published port; 0 leaves the choice to the manager. */
  public long publishedPortOrZero() {
    return publishedPort.orElse(0L);
  }

  /** Whether the manager has yet to choose the published port. */
  public boolean isDynamic() {
    return publishedPortOrZero() == 0 && publishModeOrDefault() == PublishMode.INGRESS;
  }
}
