package dev.waggle.agent.adapter.engine.docker.api;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.EngineNetworkNames;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.node.PoolsLabel;
import java.util.List;
import java.util.Optional;

/** A network as the engine lists it. */
public record EngineNetwork(JsonNode json) {
  /** Returns the swarm network's name, or a name with its id if the plain name is taken. */
  public static String freeName(String name, NetworkId id, List<EngineNetwork> all) {
    boolean taken = all.stream().anyMatch(network -> network.name().equals(name));
    return taken ? EngineNetworkNames.fallback(name, id.value()) : name;
  }

  /** Finds the engine network that represents a swarm network. */
  public static Optional<EngineNetwork> find(NetworkId id, List<EngineNetwork> all) {
    return all.stream().filter(network -> network.represents(id)).findFirst();
  }

  public boolean represents(NetworkId id) {
    return mark()
        .map(EngineNetworkNames.NameAndId::id)
        .orElse(label(OverlayLabels.NETWORK))
        .equals(id.value());
  }

  /** Parses the swarm network from the name, as a {@code --config-from} network has no labels. */
  public Optional<EngineNetworkNames.NameAndId> mark() {
    return configFrom().isEmpty() ? Optional.empty() : EngineNetworkNames.parse(name());
  }

  public String id() {
    return EngineAnswers.id(json);
  }

  public String name() {
    return json.path("Name").asText("");
  }

  /** Returns an empty string if the label is absent, as do the other string getters. */
  public String label(String name) {
    return json.path("Labels").path(name).asText("");
  }

  public String option(String name) {
    return json.path("Options").path(name).asText("");
  }

  /** The device of a bridge network. */
  public Optional<String> bridge() {
    String custom = option("com.docker.network.bridge.name");
    String device = custom.isEmpty() ? "br-" + id().replaceFirst("(.{12}).*", "$1") : custom;
    return json.path("Driver").asText().equals("bridge") ? Optional.of(device) : Optional.empty();
  }

  String configFrom() {
    return json.path("ConfigFrom").path("Network").asText("");
  }

  public String subnet() {
    return pool("Subnet");
  }

  public String gateway() {
    return pool("Gateway");
  }

  /** The addresses that the engine hands out by itself. */
  public String range() {
    return pool("IPRange");
  }

  public Optional<Ipv6Pool> ipv6() {
    return PoolsLabel.read(label(PoolsLabel.NAME)).flatMap(OverlayPools::ipv6);
  }

  private String pool(String field) {
    return json.path("IPAM").path("Config").path(0).path(field).asText("");
  }
}
