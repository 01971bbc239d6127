package dev.waggle.agent.adapter.engine.docker.network;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.docker.api.EngineAnswers;
import dev.waggle.agent.adapter.engine.docker.api.EngineNetwork;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.OverlayLabels;
import dev.waggle.model.object.Network;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the containers that users have put on attachable networks. */
final class StandaloneMembers {
  private static final int SHORT_ID = 12;

  private StandaloneMembers() {}

  /** Returns the containers sorted by id. Makes no request if no network is attachable. */
  static List<MemberRow> of(DesiredNetworks desired, EngineQueries queries) {
    // Networks with a local driver are included so that the leader knows that they are in use.
    List<NetworkId> attachable =
        Stream.concat(
                desired.table().networks().stream()
                    .filter(NetworkRow::attachable)
                    .map(NetworkRow::id),
                desired.table().localNetworks().stream().map(Network::id))
            .toList();
    if (attachable.isEmpty()) {
      return List.of();
    }
    List<EngineNetwork> all = queries.networks();
    Map<String, NetworkId> networks = new HashMap<>();
    for (NetworkId id : attachable) {
      EngineNetwork.find(id, all).ifPresent(found -> networks.put(found.id(), id));
    }
    return queries.runningContainers().stream()
        .filter(summary -> isStandalone(desired, summary, addresses(summary, networks)))
        .flatMap(summary -> queries.container(EngineAnswers.id(summary)).stream())
        .map(inspection -> memberRow(desired.self(), inspection, addresses(inspection, networks)))
        .filter(row -> !row.addresses().isEmpty())
        .sorted(Comparator.comparing(MemberRow::id))
        .toList();
  }

  /** Whether a standalone container needs the network. It could not start on a recreated one. */
  static boolean anyNeeds(EngineNetwork network, EngineQueries queries) {
    return network.label(OverlayLabels.ATTACHABLE).equals("true")
        && queries.allContainers().stream()
            .filter(summary -> !ContainerName.isTaskContainer(summary))
            .anyMatch(summary -> ContainerEndpoint.needs(summary, network));
  }

  /** Also checks the address, because labels can be copied and a task's container renamed. */
  private static boolean isStandalone(
      DesiredNetworks desired, JsonNode summary, List<MemberRow.Address> addresses) {
    if (addresses.isEmpty() || ContainerName.isTaskContainer(summary)) {
      return false;
    }
    MemberRow.Address first = addresses.getFirst();
    return desired.table().members().stream()
        .filter(member -> member.service().isPresent())
        .noneMatch(task -> task.addressOn(first.network()).equals(Optional.of(first.ip())));
  }

  private static List<MemberRow.Address> addresses(
      JsonNode container, Map<String, NetworkId> networks) {
    List<MemberRow.Address> addresses = new ArrayList<>();
    for (JsonNode endpoint : ContainerEndpoint.allOf(container)) {
      NetworkId network = networks.get(endpoint.path("NetworkID").asText(""));
      String ip = endpoint.path("IPAddress").asText("");
      if (network != null && Ipv4.parse(ip).isPresent()) {
        Optional<String> mac =
            Optional.of(endpoint.path("MacAddress").asText(""))
                .filter(own -> !own.isEmpty() && !own.equals(Ipv4.mac(ip)));
        List<String> aliases = new ArrayList<>(ContainerEndpoint.aliasesOf(endpoint));
        aliases.removeAll(names(container));
        addresses.add(new MemberRow.Address(network, ip, mac, aliases));
      }
    }
    return addresses;
  }

  private static MemberRow memberRow(
      NodeId node, JsonNode inspection, List<MemberRow.Address> addresses) {
    return new MemberRow(
        EngineAnswers.id(inspection),
        Optional.empty(),
        node,
        MemberRow.TrafficState.SERVING,
        addresses,
        names(inspection),
        inspection.at("/HostConfig/Dns").valueStream().map(JsonNode::asText).toList(),
        List.of());
  }

  private static List<String> names(JsonNode inspection) {
    String id = EngineAnswers.id(inspection);
    return Stream.of(
            inspection.path("Name").asText("").replaceFirst("^/", ""),
            inspection.path("Config").path("Hostname").asText(""),
            id.substring(0, Math.min(SHORT_ID, id.length())))
        .filter(name -> !name.isEmpty())
        .distinct()
        .toList();
  }
}
