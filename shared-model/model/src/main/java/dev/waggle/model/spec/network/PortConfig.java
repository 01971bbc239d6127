package dev.waggle.model.spec.network;

import dev.waggle.model.meta.Extra;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;
import java.util.regex.Pattern;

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
  /**
   * Starts the name of a loopback port. Docker's clients keep a name, but would drop a new field,
   * and so open the port to everybody.
   */
  public static final String HOST_IP = "dev.waggle.host-ip=";

  private static final Pattern LOOPBACK =
      Pattern.compile("127(\\.(25[0-5]|(2[0-4]|1\\d|[1-9])?\\d)){3}");

  public static boolean isLoopback(String address) {
    return LOOPBACK.matcher(address).matches();
  }

  /** The only address on which the nodes serve this port; empty if they serve it on all. */
  public Optional<String> hostIp() {
    return name.filter(text -> text.startsWith(HOST_IP))
        .map(text -> text.substring(HOST_IP.length()));
  }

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
