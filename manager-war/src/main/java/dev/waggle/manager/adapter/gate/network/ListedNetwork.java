package dev.waggle.manager.adapter.gate.network;

import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.api.NetworkIpam;
import dev.waggle.model.api.NetworkIpamConfig;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.EngineNetworkNames;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.spec.network.ConfigFrom;
import dev.waggle.node.PoolsLabel;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A network as the host's engine shows it. It is either the host's own or a backing network: the
 * network that the agent has made for a network of the swarm.
 */
record ListedNetwork(Object json) {
  /** Parses the engine's list. Returns no networks if the request failed. */
  static List<ListedNetwork> parseAll(DockerAnswer answer) {
    return answer.status() == 200
        ? JsonTree.parseList(answer).stream().map(ListedNetwork::new).toList()
        : List.of();
  }

  String id() {
    return JsonTree.text(json, "Id");
  }

  String name() {
    return JsonTree.text(json, "Name");
  }

  boolean isBridge() {
    return JsonTree.text(json, "Driver").equals("bridge");
  }

  Instant created() {
    return OffsetDateTime.parse(JsonTree.text(json, "Created")).toInstant();
  }

  boolean isSet(String flag) {
    return Boolean.TRUE.equals(JsonTree.object(json).get(flag));
  }

  Map<String, String> labels() {
    return stringMap("Labels");
  }

  private Map<String, String> usersLabels() {
    Map<String, String> labels = labels();
    labels.keySet().removeIf(key -> key.startsWith(OverlayLabels.NETWORK));
    return labels;
  }

  private Map<String, String> stringMap(String field) {
    Map<String, String> stringMap = new TreeMap<>();
    JsonTree.object(JsonTree.at(json, field))
        .keySet()
        .forEach(key -> stringMap.put(key, JsonTree.text(json, field, key)));
    return stringMap;
  }

  /**
   * Whether this is a backing network of the given swarm. Those of another count as host networks.
   */
  boolean isBackingNetworkFor(Optional<String> swarm) {
    return !swarmId().isEmpty()
        && swarm.filter(id -> !isOverlay() || id.equals(label(OverlayLabels.SWARM))).isPresent();
  }

  /** The id of the swarm's network; empty unless this is a backing network. */
  String swarmId() {
    return mark().map(EngineNetworkNames.NameAndId::id).orElse(label(OverlayLabels.NETWORK));
  }

  String swarmName() {
    return mark().map(EngineNetworkNames.NameAndId::name).orElse(label(OverlayLabels.NAME));
  }

  String swarmDriver() {
    return isOverlay() ? OverlayLabels.DRIVER : JsonTree.text(json, "Driver");
  }

  boolean isAttachable() {
    return label(OverlayLabels.ATTACHABLE).equals("true");
  }

  boolean isMesh() {
    return label(OverlayLabels.MODE).equals("mesh");
  }

  /** {@code Subnet}, {@code Gateway} or {@code IPRange} of its first pool. */
  Optional<String> pool(String field) {
    return JsonTree.list(JsonTree.object(JsonTree.object(json).get("IPAM")).get("Config")).stream()
        .findFirst()
        .map(pool -> JsonTree.text(pool, field))
        .filter(text -> !text.isEmpty());
  }

  /** Returns the address pools from the label; empty if the first IPAM pool is sufficient. */
  Optional<OverlayPools> pools() {
    return PoolsLabel.read(label(PoolsLabel.NAME));
  }

  static List<NetworkIpamConfig> toIpam(OverlayPools pools) {
    return pools.configs().stream().map(NetworkIpamConfig::of).toList();
  }

  /** Describes the swarm network from the data on this backing network. */
  NetworkInspect toInspect() {
    NetworkIpamConfig pool =
        new NetworkIpamConfig(
            pool("Subnet"), Optional.empty(), pool("Gateway"), Optional.empty(), Extra.NONE);
    return new NetworkInspect(
        swarmName(),
        swarmId(),
        created(),
        "swarm",
        swarmDriver(),
        isSet("EnableIPv4") ? Optional.of(true) : Optional.empty(),
        isSet("EnableIPv6"),
        new NetworkIpam(
            Optional.of("default"),
            Optional.empty(),
            Optional.of(pools().map(ListedNetwork::toIpam).orElse(List.of(pool))),
            Extra.NONE),
        isSet("Internal"),
        isAttachable(),
        label(OverlayLabels.INGRESS).equals("true"),
        new ConfigFrom(Optional.of(configFrom()), Extra.NONE),
        false,
        Optional.of(Map.of()),
        Optional.of(isOverlay() ? Map.of() : stringMap("Options")),
        Optional.of(isOverlay() ? Map.of() : usersLabels()),
        Optional.empty(),
        Extra.NONE);
  }

  /**
   * Only overlays have the swarm label. Backing networks with a local driver, like macvlan, do not.
   */
  boolean isOverlay() {
    return !label(OverlayLabels.SWARM).isEmpty();
  }

  private Optional<EngineNetworkNames.NameAndId> mark() {
    return configFrom().isEmpty() ? Optional.empty() : EngineNetworkNames.parse(name());
  }

  private String configFrom() {
    return JsonTree.text(json, "ConfigFrom", "Network");
  }

  private String label(String name) {
    return JsonTree.text(json, "Labels", name);
  }
}
