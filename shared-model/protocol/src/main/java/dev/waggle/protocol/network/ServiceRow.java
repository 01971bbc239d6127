package dev.waggle.protocol.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * A service that is on an overlay network or publishes a port on every node.
 *
 * @param stack its label {@code com.docker.stack.namespace}
 * @param keepsClientAddress false if its tasks see the ingress address of the receiving node
 */
@RecordBuilder
public record ServiceRow(
    ServiceId id,
    String name,
    Optional<String> stack,
    boolean keepsClientAddress,
    List<Presence> networks,
    List<MeshPort> ports)
    implements ServiceRowBuilder.With {
  public ServiceRow {
    networks = Copies.of(networks);
    ports = Copies.of(ports);
  }

  /**
   * How the service is found on one network.
   *
   * @param vip empty with {@code dnsrr}
   */
  public record Presence(NetworkId network, Optional<String> vip, List<String> aliases) {
    public Presence {
      aliases = Copies.of(aliases);
    }
  }
}
