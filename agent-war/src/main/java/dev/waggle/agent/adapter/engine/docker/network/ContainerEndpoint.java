package dev.waggle.agent.adapter.engine.docker.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.docker.api.EngineNetwork;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6Pool;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A container's endpoint on one network of the engine.
 *
 * @param network the network's name in the engine
 * @param networkId the network's id in the engine
 * @param address empty if the engine chooses it
 */
record ContainerEndpoint(
    String network,
    String networkId,
    Optional<String> address,
    Optional<Ipv6Pool> ipv6,
    boolean ingress,
    List<String> aliases,
    List<String> links,
    Map<String, String> driverOptions) {

  /** Returns the endpoints of an inspected or listed container, by network name. */
  static JsonNode allOf(JsonNode container) {
    return container.path("NetworkSettings").path("Networks");
  }

  /** Needs an endpoint from an inspect response: container lists omit aliases. */
  static List<String> aliasesOf(JsonNode endpoint) {
    List<String> aliases = new ArrayList<>();
    endpoint.path("Aliases").forEach(alias -> aliases.add(alias.asText("")));
    return aliases;
  }

  /** Returns an endpoint's IP and MAC address. Both are empty unless its container runs. */
  static Audit.Endpoint addressesOf(JsonNode endpoint) {
    return new Audit.Endpoint(
        endpoint.path("IPAddress").asText(""), endpoint.path("MacAddress").asText(""));
  }

  /** Whether the engine has given an endpoint other addresses than it was asked for. */
  static boolean hasWrongAddress(JsonNode endpoint) {
    String requestedIp = endpoint.at("/IPAMConfig/IPv4Address").asText("");
    Audit.Endpoint actual = addressesOf(endpoint);
    return Ipv4.parse(requestedIp).isPresent()
        && !actual.ip().isEmpty()
        && !actual.equals(new Audit.Endpoint(requestedIp, Ipv4.mac(requestedIp)));
  }

  /** Returns the endpoint's config for any engine version: older ones ignore unknown fields. */
  Map<String, Object> settings() {
    Map<String, Object> settings = new TreeMap<>();
    if (address.isPresent()) {
      Map<String, String> ipam = new TreeMap<>(Map.of("IPv4Address", address.get()));
      ipv6.ifPresent(pool -> ipam.put("IPv6Address", pool.address(address.get())));
      settings.put("IPAMConfig", ipam);
      // Engines before 28 derive this same MAC address; later ones pick a random one.
      settings.put("MacAddress", Ipv4.mac(address.get()));
    }
    if (ingress) {
      // Tasks cannot reach each other on ingress, so the engine's resolver should try it last.
      settings.put("GwPriority", -1);
    }
    if (!aliases.isEmpty()) {
      settings.put("Aliases", aliases);
    }
    if (!links.isEmpty()) {
      settings.put("Links", links);
    }
    if (!driverOptions.isEmpty()) {
      settings.put("DriverOpts", driverOptions);
    }
    return settings;
  }

  /** Whether this is among a container's endpoints. Their NetworkID is set at the first start. */
  boolean isAmong(JsonNode endpoints) {
    String storedId = endpoints.path(network).path("NetworkID").asText("");
    return endpoints.has(network) && (storedId.isEmpty() || storedId.equals(networkId));
  }

  /** Whether the container needs the network to start, be it only as its NetworkMode. */
  static boolean needs(JsonNode container, EngineNetwork network) {
    return allOf(container).has(network.name())
        || container.at("/HostConfig/NetworkMode").asText("").equals(network.name());
  }
}
