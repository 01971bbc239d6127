package dev.waggle.protocol.network;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * A service that is on an overlay network or publishes a port on every node.
 *
 * @param stack its label {@code com.docker.stack.namespace}
 * @param keepsClientAddress false if its tasks see the ingress address of the receiving node
 * @param loopbackPorts those that only the node itself can reach
 */
@RecordBuilder
public record ServiceRow(
    ServiceId id,
    String name,
    Optional<String> stack,
    boolean keepsClientAddress,
    List<Presence> networks,
    List<MeshPort> ports,
    List<LoopbackPort> loopbackPorts)
    implements ServiceRowBuilder.With {
  public ServiceRow {
    networks = Copies.of(networks);
    ports = Copies.of(ports);
    loopbackPorts = Copies.of(loopbackPorts);
  }

  /** A port that each node serves only to its own programs, at this address. */
  public record LoopbackPort(String address, MeshPort port) {}

  public List<MeshPort> allPorts() {
    return Stream.concat(ports.stream(), loopbackPorts.stream().map(LoopbackPort::port)).toList();
  }

  /** Calls the action with each port, and with its address if it is a loopback port. */
  public void forEachPort(BiConsumer<MeshPort, Optional<String>> action) {
    ports.forEach(port -> action.accept(port, Optional.empty()));
    loopbackPorts.forEach(one -> action.accept(one.port(), Optional.of(one.address())));
  }

  /**
   * How the service is found on one network.
   *
   * @param vip empty with {@code dnsrr}
   * @param starting the sorted addresses of tasks that are not healthy yet, and that peers must
   *     find. They are in {@code tasks.NAME}, and get the service's connections while no task
   *     serves
   */
  public record Presence(
      NetworkId network,
      Optional<String> vip,
      List<String> aliases,
      @RowHash.Added List<String> starting) {
    public Presence {
      aliases = Copies.of(aliases);
      starting = Copies.of(starting);
    }

    public Presence(NetworkId network, Optional<String> vip, List<String> aliases) {
      this(network, vip, aliases, List.of());
    }

    /** Returns the addresses that the service's own name leads to. */
    public List<String> targets(List<String> serving) {
      return serving.isEmpty() ? starting : serving;
    }
  }
}
