package dev.waggle.manager.adapter.gate.network;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.upstream.Upstreams;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.api.NetworkIpam;
import dev.waggle.model.api.NetworkIpamConfig;
import dev.waggle.model.api.NetworkPeer;
import dev.waggle.model.api.NetworkService;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.meta.Extra;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.ServiceRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The swarm's overlay networks as a worker shows them: from the table that its agent keeps. */
record TableNetworks(NetworkTable table) {
  private static final int PEER_NAME_LENGTH = 12;

  /**
   * Fetches the agent's table, or an empty one if the agent does not answer.
   *
   * @param path a path of {@link AgentSocket}, which selects how much of the table is sent
   */
  static TableNetworks of(Upstreams upstreams, String path) {
    DockerAnswer answer = upstreams.agent(path, Map.of());
    return new TableNetworks(
        answer.status() == 200
            ? EngineJson.log().fromJson(answer.body(), NetworkTable.class)
            : NetworkTable.EMPTY);
  }

  /**
   * Adds the details that the engine's network lacks.
   *
   * @param verbose adds {@code Services}, too
   */
  NetworkInspect addDetails(NetworkInspect base, boolean verbose) {
    return table.networks().stream()
        .filter(row -> row.id().value().equals(base.id()))
        .findFirst()
        .map(row -> addDetails(base, row, verbose))
        .orElseGet(() -> ofLocalDriver(base));
  }

  /** Takes the labels from the table, because the engine's network may have none. */
  private NetworkInspect ofLocalDriver(NetworkInspect base) {
    return table.localNetworks().stream()
        .filter(network -> network.key().equals(base.id()))
        .findFirst()
        .map(network ->
            base.withAttachable(true).withLabels(Optional.of(network.spec().labelsOrEmpty())))
        .orElse(base);
  }

  private NetworkInspect addDetails(NetworkInspect base, NetworkRow row, boolean verbose) {
    List<MemberRow> members =
        table.members().stream()
            .filter(
                it -> !it.isLease() && it.trafficState() != MemberRow.TrafficState.NOT_YET_SERVING)
            .filter(it -> it.addressOn(row.id()).isPresent())
            .toList();
    Map<String, Object> services = verbose ? services(row, members) : Map.of();
    return row.description()
        .map(description -> describe(base, row, description))
        .orElse(base)
        .withPeers(Optional.of(peers(row, members)).filter(all -> !all.isEmpty()))
        .withExtra(
            services.isEmpty()
                ? Extra.NONE
                : new Extra(Map.of("Services", EngineJson.api().toJson(services))));
  }

  private static NetworkInspect describe(
      NetworkInspect base, NetworkRow row, NetworkRow.Description description) {
    NetworkIpamConfig pool =
        new NetworkIpamConfig(
            Optional.of(row.subnet()),
            description.range(),
            Optional.of(row.gateway()),
            Optional.empty(),
            Extra.NONE);
    return base.withCreated(description.created())
        .withEnableIpv6(row.ipv6().isPresent())
        .withIpam(
            new NetworkIpam(
                Optional.of("default"),
                Optional.empty(),
                Optional.of(row.pools().map(ListedNetwork::toIpam).orElse(List.of(pool))),
                Extra.NONE))
        .withOptions(Optional.of(description.options()))
        .withLabels(Optional.of(description.labels()));
  }

  private List<NetworkPeer> peers(NetworkRow row, List<MemberRow> members) {
    Set<NodeId> hosts = members.stream().map(MemberRow::node).collect(Collectors.toSet());
    Map<String, NetworkPeer> byAddress = new TreeMap<>();
    for (NodeRow node : table.nodes()) {
      if (node.reachable() && (row.ingress() || hosts.contains(node.id()))) {
        byAddress.putIfAbsent(
            node.address(),
            new NetworkPeer(node.id().value().substring(0, PEER_NAME_LENGTH), node.address()));
      }
    }
    return List.copyOf(byAddress.values());
  }

  private Map<String, Object> services(NetworkRow row, List<MemberRow> members) {
    Map<NodeId, String> hosts = new HashMap<>();
    table.nodes().forEach(node -> hosts.put(node.id(), node.address()));
    Map<Optional<ServiceId>, List<NetworkService.Member>> tasks = new HashMap<>();
    for (MemberRow member : members) {
      tasks
          .computeIfAbsent(member.service(), _ -> new ArrayList<>())
          .add(
              new NetworkService.Member(
                  member.names().stream().findFirst().orElse(member.id()),
                  member.id(),
                  member.addressOn(row.id()).orElse(""),
                  hosts.getOrDefault(member.node(), "")));
    }
    Map<String, Object> services = new TreeMap<>();
    for (ServiceRow service : table.services()) {
      Optional<String> vip =
          service.networks().stream()
              .filter(on -> on.network().equals(row.id()))
              .findFirst()
              .flatMap(ServiceRow.Presence::vip);
      List<NetworkService.Member> ownTasks =
          tasks.getOrDefault(Optional.of(service.id()), List.of());
      if (vip.isPresent() || !ownTasks.isEmpty()) {
        List<String> ports =
            row.ingress()
                ? service.allPorts().stream()
                    .map(port -> NetworkService.port(port.target(), port.published()))
                    .toList()
                : List.of();
        services.put(service.name(), new NetworkService(vip, ports, ownTasks).json());
      }
    }
    Optional.ofNullable(tasks.get(Optional.<ServiceId>empty()))
        .ifPresent(standalone -> services.put("", NetworkService.standalone(standalone).json()));
    return services;
  }
}
