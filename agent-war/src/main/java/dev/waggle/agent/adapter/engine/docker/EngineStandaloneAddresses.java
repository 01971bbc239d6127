package dev.waggle.agent.adapter.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.EngineFailure;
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
record EngineStandaloneAddresses(EngineQuestions questions) implements StandaloneAddresses {
  @Override
  public Map<NetworkId, AddressUse> on(List<NetworkRow> rows) {
    try {
      List<EngineNetwork> networks = questions.networks();
      List<JsonNode> containers =
          questions.allContainers().stream()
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
            .filter(listed -> ContainerEndpoint.allOf(listed).has(name))
            .map(listed -> container(row, listed, ContainerEndpoint.allOf(listed).path(name)))
            .toList());
  }

  private AddressUse.StandaloneEndpoint container(
      NetworkRow row, JsonNode listed, JsonNode endpoint) {
    Optional<String> fixed = address(endpoint.at("/IPAMConfig/IPv4Address"));
    AddressUse.State state =
        switch (listed.path("State").asText("")) {
          case "created" -> AddressUse.State.CREATED;
          case "exited", "dead" -> AddressUse.State.EXITED;
          default -> AddressUse.State.ACTIVE;
        };
    // The restart policy costs an inspect, and matters only if another node wants the address.
    boolean wanted =
        fixed.flatMap(ip -> row.leasing().filter(one -> one.wanted().contains(ip))).isPresent();
    // The engine lists a static address, as Compose sets it, from the container's creation on.
    return new AddressUse.StandaloneEndpoint(
        fixed,
        address(endpoint.path("IPAddress")).filter(any -> state == AddressUse.State.ACTIVE),
        state,
        wanted && state != AddressUse.State.ACTIVE && isManual(listed));
  }

  private boolean isManual(JsonNode listed) {
    return questions
        .container(listed.path("Id").asText(""))
        .map(shown -> shown.at("/HostConfig/RestartPolicy/Name").asText(""))
        .filter(policy -> policy.isEmpty() || policy.equals("no"))
        .isPresent();
  }

  private static Optional<String> address(JsonNode text) {
    return Optional.of(text.asText("")).filter(ip -> Ipv4.parse(ip).isPresent());
  }
}
