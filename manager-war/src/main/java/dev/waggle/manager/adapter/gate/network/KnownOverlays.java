package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.Network;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.network.ConfigFrom;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.node.AgentSocket;
import dev.waggle.protocol.network.NetworkRow;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The attachable swarm networks that the agent knows, including those that the engine lacks. */
record KnownOverlays(List<NetworkInspect> all) {
  /** Fetches the networks from the agent; none if it does not answer. */
  static KnownOverlays of(Upstreams upstreams) {
    return from(TableNetworks.of(upstreams, AgentSocket.NETWORKS));
  }

  static KnownOverlays from(TableNetworks rows) {
    return new KnownOverlays(
        Stream.concat(
                rows.table().networks().stream()
                    .filter(NetworkRow::attachable)
                    .map(KnownOverlays::toInspect),
                rows.table().localNetworks().stream().map(KnownOverlays::toInspect))
            .map(network -> rows.addDetails(network, false))
            .toList());
  }

  Optional<NetworkInspect> named(String name) {
    return all.stream().filter(network -> network.name().equals(name)).findFirst();
  }

  /** Finds a network by name, else by a unique id prefix. */
  Optional<NetworkInspect> find(String reference) {
    List<NetworkInspect> prefixMatches =
        all.stream().filter(n -> n.id().startsWith(reference)).toList();
    return named(reference)
        .or(() ->
            prefixMatches.size() == 1 ? Optional.of(prefixMatches.getFirst()) : Optional.empty());
  }

  private static NetworkInspect toInspect(Network local) {
    NetworkSpec spec = local.spec();
    return new ListedNetwork(
            Map.of(
                "Created", local.createdAt().toString(),
                "Driver", spec.driverConfiguration().flatMap(Driver::name).orElse(""),
                "Internal", spec.isInternal(),
                "ConfigFrom",
                    Map.of("Network", spec.configFrom().flatMap(ConfigFrom::network).orElse("")),
                "Labels",
                    Map.of(OverlayLabels.NETWORK, local.key(), OverlayLabels.NAME, local.name())))
        .toInspect();
  }

  /** Describes the network as if the engine had it. */
  private static NetworkInspect toInspect(NetworkRow row) {
    Map<String, String> labels =
        Map.of(
            OverlayLabels.NETWORK,
            row.id().value(),
            OverlayLabels.NAME,
            row.name(),
            OverlayLabels.SWARM,
            "this",
            OverlayLabels.ATTACHABLE,
            "true");
    Map<String, String> pool = Map.of("Subnet", row.subnet(), "Gateway", row.gateway());
    return new ListedNetwork(
            Map.of(
                "Created", Instant.EPOCH.toString(),
                "Internal", row.internal(),
                "IPAM", Map.of("Config", List.of(pool)),
                "Labels", labels))
        .toInspect();
  }
}
