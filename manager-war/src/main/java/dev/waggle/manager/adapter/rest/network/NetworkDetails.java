package dev.waggle.manager.adapter.rest.network;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.lookup.StandaloneAttachments;
import dev.waggle.manager.core.state.lookup.TaskNames;
import dev.waggle.model.api.NetworkInspect;
import dev.waggle.model.api.NetworkPeer;
import dev.waggle.model.api.NetworkService;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.OverlayPools;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Adds the details that only an inspect of an overlay shows: peers, services and status. */
record NetworkDetails(ClusterState state, NetworkId network) {
  /**
   * Adds {@code Peers}, the nodes with a running task or standalone container on the network.
   *
   * @param verbose adds {@code Services}, too
   */
  NetworkInspect addedTo(NetworkInspect base, boolean verbose) {
    List<NetworkPeer> peers = peers(base.ingress());
    Map<String, Object> services = verbose ? services(base.ingress()) : Map.of();
    return base.withPeers(Optional.of(peers).filter(all -> !all.isEmpty()))
        .withExtra(
            services.isEmpty()
                ? Extra.NONE
                : new Extra(Map.of("Services", EngineJson.api().toJson(services))));
  }

  /** Adds {@code Status} of API 1.52 to an overlay network: how full its subnet is. */
  NetworkInspect withStatus(NetworkInspect base) {
    Map<String, String> fields = new TreeMap<>(base.extra().fields());
    state
        .networks()
        .get(network)
        .flatMap(Overlay::of)
        .ifPresent(overlay -> fields.put("Status", EngineJson.api().toJson(status(overlay))));
    return base.withExtra(new Extra(fields));
  }

  private Map<String, Object> status(Overlay overlay) {
    Set<Long> used = overlay.pools().reserved();
    state.allocations().held(AllocatedNumber.addresses(network)).forEach(used::add);
    state.allocations().held(AllocatedNumber.standalone(network)).forEach(used::add);
    Map<String, Object> subnets = new TreeMap<>();
    for (OverlayPools.Pool pool : overlay.pools().ipv4()) {
      long free = pool.range().size() - used.stream().filter(pool.range()::contains).count();
      long inUse = used.stream().filter(pool.subnet()::contains).count();
      subnets.put(
          pool.subnet().toString(),
          new TreeMap<>(Map.of("IPsInUse", inUse, "DynamicIPsAvailable", free)));
    }
    return Map.of("IPAM", Map.of("Subnets", subnets));
  }

  private List<NetworkPeer> peers(boolean allNodes) {
    Map<String, NetworkPeer> byAddress = new TreeMap<>();
    state.nodes().stream()
        .filter(node -> node.status().state() != NodeState.DOWN && (allNodes || isAttached(node)))
        .forEach(node ->
            dataPath(node)
                .ifPresent(ip ->
                    byAddress.putIfAbsent(ip, new NetworkPeer(node.key().substring(0, 12), ip))));
    return List.copyOf(byAddress.values());
  }

  private boolean isAttached(Node node) {
    return state.tasksOn(node.id()).stream().anyMatch(task -> address(task).isPresent())
        || StandaloneAttachments.of(node).stream()
            .flatMap(container -> container.addresses().stream())
            .anyMatch(at -> at.network().equals(network));
  }

  private Map<String, Object> services(boolean ingress) {
    Map<String, Object> services = new TreeMap<>();
    for (Service service : state.services()) {
      List<NetworkService.Member> tasks =
          state.tasksOf(service.id()).stream()
              .flatMap(task -> address(task).map(ip -> toMember(task, ip)).stream())
              .toList();
      Optional<String> vip = service.endpoint().vipOn(network).map(Ipv4::withoutLength);
      if (vip.isPresent() || !tasks.isEmpty()) {
        List<String> ports = ingress ? ports(service) : List.of();
        services.put(service.name(), new NetworkService(vip, ports, tasks).json());
      }
    }
    return services;
  }

  private static List<String> ports(Service service) {
    return service.endpoint().portsOrEmpty().stream()
        .filter(port -> port.publishModeOrDefault() == PublishMode.INGRESS)
        .map(port -> NetworkService.port(port.targetPortOrZero(), port.publishedPortOrZero()))
        .toList();
  }

  private NetworkService.Member toMember(Task task, String ip) {
    String host =
        task.nodeId().flatMap(state.nodes()::get).flatMap(NetworkDetails::dataPath).orElse("");
    return new NetworkService.Member(TaskNames.of(state, task), task.key(), ip, host);
  }

  /** Returns the task's address; empty unless the task runs on the network. */
  private Optional<String> address(Task task) {
    return task.attachmentsOrEmpty().stream()
        .filter(on -> task.state() == TaskState.RUNNING && on.network().id().equals(network))
        .flatMap(on -> on.addresses().stream())
        .findFirst()
        .map(Ipv4::withoutLength);
  }

  private static Optional<String> dataPath(Node node) {
    return node.bookkeeping()
        .network()
        .map(NodeNetwork::reported)
        .filter(NodeNetwork.Reported::overlayReady)
        .map(NodeNetwork.Reported::address);
  }
}
