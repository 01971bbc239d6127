package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.core.network.Audit;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6Pool;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A container's place on one network of the engine.
 *
 * @param network the engine's name for it
 * @param networkId the engine's id for it
 * @param address empty if the engine chooses it
 */
record ContainerEndpoint(
    String network,
    String networkId,
    Optional<String> address,
    Optional<Ipv6Pool> ipv6,
    boolean ingress,
    List<String> aliases,
    Map<String, String> driverOptions) {

  /** The endpoints of a container that the engine shows or lists, by the names of the networks. */
  static JsonNode allOf(JsonNode container) {
    return container.path("NetworkSettings").path("Networks");
  }

  /** Of an endpoint of a container that the engine shows alone: lists have no aliases. */
  static List<String> aliasesOf(JsonNode shown) {
    List<String> aliases = new ArrayList<>();
    shown.path("Aliases").forEach(alias -> aliases.add(alias.asText("")));
    return aliases;
  }

  /** Of an endpoint that the engine shows or lists; empty texts unless its container runs. */
  static Audit.Endpoint addressesOf(JsonNode shown) {
    return new Audit.Endpoint(
        shown.path("IPAddress").asText(""), shown.path("MacAddress").asText(""));
  }

  /** Whether the engine has given an endpoint other addresses than it was asked for. */
  static boolean isAmiss(JsonNode shown) {
    String asked = shown.at("/IPAMConfig/IPv4Address").asText("");
    Audit.Endpoint given = addressesOf(shown);
    return Ipv4.parse(asked).isPresent()
        && !given.ip().isEmpty()
        && !given.equals(new Audit.Endpoint(asked, Ipv4.mac(asked)));
  }

  /** The same for every version of the engine: an older one passes over what it does not know. */
  Map<String, Object> settings() {
    Map<String, Object> settings = new TreeMap<>();
    if (address.isPresent()) {
      Map<String, String> ipam = new TreeMap<>(Map.of("IPv4Address", address.get()));
      ipv6.ifPresent(pool -> ipam.put("IPv6Address", pool.address(address.get())));
      settings.put("IPAMConfig", ipam);
      // Engines before 28 choose this one by themselves; later ones choose at random.
      settings.put("MacAddress", Ipv4.mac(address.get()));
    }
    if (ingress) {
      // Tasks cannot reach each other there, so the engine's resolver is to try it last.
      settings.put("GwPriority", -1);
    }
    if (!aliases.isEmpty()) {
      settings.put("Aliases", aliases);
    }
    if (!driverOptions.isEmpty()) {
      settings.put("DriverOpts", driverOptions);
    }
    return settings;
  }

  /** Whether the container has it. The engine notes a network's id at the first try to start. */
  boolean isAmong(JsonNode endpoints) {
    String noted = endpoints.path(network).path("NetworkID").asText("");
    return endpoints.has(network) && (noted.isEmpty() || noted.equals(networkId));
  }

  /** Whether it needs that network to start. Its network mode counts even after a disconnect. */
  static boolean needs(JsonNode container, EngineNetwork network) {
    return allOf(container).has(network.name())
        || container.at("/HostConfig/NetworkMode").asText("").equals(network.name());
  }
}
