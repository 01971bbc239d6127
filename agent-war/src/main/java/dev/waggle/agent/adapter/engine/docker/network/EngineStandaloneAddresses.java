package dev.waggle.agent.adapter.engine.docker.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineNetwork;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.agent.core.lease.AddressUse;
import dev.waggle.agent.core.lease.StandaloneAddresses;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Subnet;
import dev.waggle.protocol.network.NetworkRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the addresses of standalone containers, with two list requests and few inspects. */
public record EngineStandaloneAddresses(EngineQueries queries) implements StandaloneAddresses {
  @Override
  public Map<NetworkId, AddressUse> on(List<NetworkRow> rows) {
    try {
      List<EngineNetwork> networks = queries.networks();
      List<JsonNode> containers =
          queries.allContainers().stream()
              .filter(one -> !ContainerName.isTaskContainer(one))
              .toList();
      Map<NetworkId, AddressUse> found = new HashMap<>();
      rows.forEach(row -> found.put(row.id(), addressUse(row, networks, containers)));
      return found;
    } catch (EngineFailure e) {
      throw new NetworkFailure(e.text(), e);
    }
  }

  private AddressUse addressUse(
      NetworkRow row, List<EngineNetwork> networks, List<JsonNode> containers) {
    Optional<EngineNetwork> bridge = EngineNetwork.find(row.id(), networks);
    // Stopped containers keep their addresses if somebody prunes the network under them.
    String name =
        bridge
            .map(EngineNetwork::name)
            .orElseGet(() -> EngineNetwork.freeName(row.name(), row.id(), networks));
    return new AddressUse(
        bridge.flatMap(network -> Subnet.parse(network.range())),
        containers.stream()
            .filter(summary -> ContainerEndpoint.allOf(summary).has(name))
            .map(summary -> container(row, summary, ContainerEndpoint.allOf(summary).path(name)))
            .toList());
  }

  private AddressUse.StandaloneEndpoint container(
      NetworkRow row, JsonNode summary, JsonNode endpoint) {
    Optional<String> staticIp = address(endpoint.at("/IPAMConfig/IPv4Address"));
    AddressUse.State state =
        switch (summary.path("State").asText("")) {
          case "created" -> AddressUse.State.CREATED;
          case "exited", "dead" -> AddressUse.State.EXITED;
          default -> AddressUse.State.ACTIVE;
        };
    // The restart policy costs an inspect, and matters only if another node wants the address.
    boolean isContested =
        staticIp.flatMap(ip -> row.leasing().filter(one -> one.wanted().contains(ip))).isPresent();
    // The engine lists a static address, as Compose sets it, from the container's creation on.
    return new AddressUse.StandaloneEndpoint(
        staticIp,
        state == AddressUse.State.ACTIVE ? address(endpoint.path("IPAddress")) : Optional.empty(),
        state,
        isContested && state != AddressUse.State.ACTIVE && neverRestarts(summary));
  }

  private boolean neverRestarts(JsonNode summary) {
    return queries
        .container(summary.path("Id").asText(""))
        .map(inspection -> inspection.at("/HostConfig/RestartPolicy/Name").asText(""))
        .filter(policy -> policy.isEmpty() || policy.equals("no"))
        .isPresent();
  }

  private static Optional<String> address(JsonNode text) {
    return Optional.of(text.asText("")).filter(ip -> Ipv4.parse(ip).isPresent());
  }
}
