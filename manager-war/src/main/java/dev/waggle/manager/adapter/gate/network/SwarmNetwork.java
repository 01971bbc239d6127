package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.core.state.Overlay;
import dev.waggle.model.net.EngineNetworkNames;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.Network;
import dev.waggle.protocol.network.NetworkRow;
import java.util.List;
import java.util.Optional;

/**
 * A swarm network as clients see it. Its backing network is the engine network that implements it.
 *
 * @param driver empty if it equals the backing network's driver
 * @param onEngine the names that the backing network may have
 */
public record SwarmNetwork(
    String id,
    String name,
    Optional<String> driver,
    Optional<String> gateway,
    List<String> onEngine) {

  static SwarmNetwork of(ListedNetwork backingNetwork) {
    return new SwarmNetwork(
        backingNetwork.swarmId(),
        backingNetwork.swarmName(),
        backingNetwork.isOverlay() ? Optional.of(OverlayLabels.DRIVER) : Optional.empty(),
        backingNetwork.isOverlay() ? backingNetwork.pool("Gateway") : Optional.empty(),
        List.of(backingNetwork.name()));
  }

  static SwarmNetwork of(NetworkRow row) {
    return new SwarmNetwork(
        row.id().value(),
        row.name(),
        Optional.of(OverlayLabels.DRIVER),
        Optional.of(row.gateway()),
        EngineNetworkNames.all(row.name(), row.id().value(), row.ingress()));
  }

  static SwarmNetwork of(Network network) {
    Optional<Overlay> overlay = Overlay.of(network);
    return new SwarmNetwork(
        network.id().value(),
        network.name(),
        overlay.map(_ -> OverlayLabels.DRIVER),
        overlay.map(it -> Ipv4.text(it.gateway())),
        EngineNetworkNames.all(network.name(), network.id().value(), network.spec().isIngress()));
  }

  /** Returns the network that a backing network's name encodes, if any. */
  static Optional<SwarmNetwork> fromEncodedName(String onEngine) {
    return EngineNetworkNames.parse(onEngine)
        .map(mark ->
            new SwarmNetwork(
                mark.id(), mark.name(), Optional.empty(), Optional.empty(), List.of(onEngine)));
  }

  static Optional<SwarmNetwork> byEngineName(String onEngine, List<SwarmNetwork> all) {
    return all.stream().filter(network -> network.onEngine().contains(onEngine)).findFirst();
  }
}
