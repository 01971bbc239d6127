package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.deciders.stack.AbsentNames;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.lookup.NetworkTargets;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.Serving;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Ipv6;
import dev.waggle.model.net.Ipv6Pool;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.service.UpdateStatus;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.network.IpamConfig;
import dev.waggle.model.spec.network.IpamOptions;
import dev.waggle.model.spec.network.NetworkSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.spec.network.PublishMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Dialect;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.ServiceRow;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/** Builds the network table's rows for nodes, networks and services. */
final class ObjectRows {

  private static final int VXLAN_BYTES = 50;
  private static final int ENCRYPTED_BYTES = 110;

  /** The extra length of an IPv6 header over an IPv4 header. */
  private static final int IPV6_BYTES = 20;

  /** The kernel refuses less for IPv4. */
  private static final int MIN_MTU = 68;

  /** The minimum for IPv6, and therefore for common VPNs. */
  private static final int MIN_WORKER_MTU = 1_280;

  private ObjectRows() {}

  /** Returns no row for a node that has never supported overlay networks. */
  static Optional<NodeRow> node(ClusterState state, Node node, boolean isReachable) {
    return node.bookkeeping()
        .network()
        .filter(part -> part.number() != 0)
        .map(part ->
            new NodeRow(
                node.id(),
                node.description().hostname().filter(SafePatterns.NAME).orElse(node.id().value()),
                part.number(),
                part.reported().address(),
                state.allocations().ingressShare(part).map(share -> Ipv4.text(share.first())),
                part.reported().tunnelKey(),
                node.bookkeeping()
                    .probe()
                    .map(Node.ProbeTarget::address)
                    .filter(SafePatterns.HOST_AND_PORT),
                isReachable && node.status().state() != NodeState.DOWN,
                part.reported().otherAddresses(),
                NodeConditions.isSuspect(node),
                Impairment.of(node).broken()));
  }

  /** The links between nodes, with their smallest MTU. */
  record DataPath(int mtu, boolean ipv6) {}

  static DataPath dataPath(ClusterState state) {
    return new DataPath(
        linkMtu(state),
        state.nodes().stream()
            .flatMap(node -> node.bookkeeping().network().stream())
            .anyMatch(part -> part.number() != 0 && Ipv6.isIpv6(part.reported().address())));
  }

  private static int linkMtu(ClusterState state) {
    return state.nodes().stream()
        .filter(node -> smallMtuWarning(node).isEmpty())
        .flatMap(node -> node.bookkeeping().network().stream())
        .filter(part -> part.number() != 0)
        .mapToInt(part -> part.reported().mtu())
        .min()
        .orElse(CheckedReport.DEFAULT_MTU);
  }

  /** Returns a warning for a worker whose MTU is so small that the swarm does not adopt it. */
  static Optional<String> smallMtuWarning(Node node) {
    return node.bookkeeping()
        .network()
        .map(NodeNetwork::reported)
        .filter(report ->
            report.mtu() < MIN_WORKER_MTU && !report.local() && node.role() != Role.MANAGER)
        .map(report ->
            "this node's MTU of %d is too small for the swarm's networks: raise it to %d, or create its networks with --opt %s=%d"
                .formatted(report.mtu(), MIN_WORKER_MTU, Overlay.MTU, report.mtu()));
  }

  /** A removed network keeps its row while a task has an address on it. */
  static Optional<NetworkRow> network(ClusterState state, NetworkId id, DataPath path) {
    return state
        .networks()
        .get(id)
        .or(() ->
            state.allocations().tasksOn(id).findFirst().flatMap(state.tasks()::get).stream()
                .flatMap(task -> task.attachmentsOrEmpty().stream())
                .map(NetworkAttachment::network)
                .filter(network -> network.id().equals(id))
                .findFirst())
        .flatMap(Overlay::of)
        .map(overlay -> network(state, overlay, path));
  }

  private static NetworkRow network(ClusterState state, Overlay overlay, DataPath path) {
    NetworkSpec spec = overlay.network().spec();
    Map<String, String> slices = new TreeMap<>();
    if (spec.isAttachable()) {
      state
          .nodes()
          .forEach(node ->
              node.bookkeeping()
                  .network()
                  .flatMap(part -> part.shareOf(overlay.id()))
                  .filter(overlay.subnet()::overlaps)
                  .ifPresent(slice -> slices.put(node.id().value(), slice.toString())));
    }
    // As in Docker, the option is the MTU of the links, not that of the containers.
    int baseMtu =
        Optional.ofNullable(Overlay.optionsOf(overlay.network()).get(Overlay.MTU))
            .map(Integer::valueOf)
            .orElse(path.mtu());
    int headers =
        (overlay.isEncrypted() ? ENCRYPTED_BYTES : VXLAN_BYTES) + (path.ipv6() ? IPV6_BYTES : 0);
    int mtu = Math.max(spec.asksForIpv6() ? Ipv6Pool.MIN_MTU : MIN_MTU, baseMtu - headers);
    boolean hasSuccessor =
        !state.networks().contains(overlay.id()) && state.allocations().ingress().isPresent();
    return new NetworkRow(
        overlay.id(),
        spec.nameOrEmpty(),
        overlay.vni(),
        (int) state.cluster().orElseThrow().dataPathPort(),
        overlay.subnet().toString(),
        Ipv4.text(overlay.gateway()),
        mtu,
        spec.isInternal(),
        spec.isIngress() && !hasSuccessor,
        overlay.isEncrypted(),
        spec.isAttachable(),
        slices,
        spec.isAttachable()
            ? Optional.of(LeaseRows.leasing(state, overlay.id()))
            : Optional.empty(),
        Optional.of(description(overlay.network())),
        spec.isIngress() && state.cluster().orElseThrow().bookkeeping().settings().ipv6(),
        Optional.of(overlay.pools()).filter(pools -> !pools.isPlain()));
  }

  private static NetworkRow.Description description(Network network) {
    return new NetworkRow.Description(
        network.createdAt(),
        network.ipamOptions().flatMap(IpamOptions::configs).orElse(List.of()).stream()
            .findFirst()
            .flatMap(IpamConfig::range),
        network.driverState().flatMap(Driver::options).orElse(Map.of()),
        network.spec().labelsOrEmpty());
  }

  /** Returns the network if it is attachable and has a local driver. */
  static Optional<Network> localNetwork(ClusterState state, NetworkId id) {
    return state
        .networks()
        .get(id)
        .filter(network -> network.spec().isAttachable() && !Overlay.usesOverlayDriver(network));
  }

  /** Empty for a service that is on no overlay network. */
  static Optional<ServiceRow> service(ClusterState state, Service service) {
    ServiceSpec spec = service.spec();
    List<Task> founders =
        listsFounders(state, service) ? Serving.founders(state, service.id()) : List.of();
    List<ServiceRow.Presence> networks =
        NetworkTargets.attachments(state, spec.taskNetworks(), spec.endpointSpec()).stream()
            .filter(on -> Overlay.usesOverlayDriver(on.network()))
            .map(on ->
                new ServiceRow.Presence(
                    on.network().id(),
                    service.endpoint().vipOn(on.network().id()).map(Ipv4::withoutLength),
                    SafePatterns.matching(SafePatterns.NAME, on.aliases().orElse(List.of())),
                    addressesOn(on.network(), service, founders)))
            .toList();
    Map<String, String> labels = spec.labelsOrEmpty();
    return networks.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new ServiceRow(
                service.id(),
                service.name(),
                stackOf(state, service),
                !"node".equals(labels.get(Label.CLIENT_ADDRESS.key()))
                    && !mayBypassItsNode(state, service),
                networks,
                publishedPorts(service),
                loopbackPorts(service)));
  }

  /** Under Compose a name leads to a container from its start. In Docker's swarm it does not. */
  private static boolean listsFounders(ClusterState state, Service service) {
    return service
        .stack()
        .filter(name -> new Stack(state, name).dialect() == Dialect.COMPOSE)
        .isPresent();
  }

  /** Empty on a network that is not the stack's own: a proxy there must wait for health. */
  private static List<String> addressesOn(Network network, Service service, List<Task> tasks) {
    Optional<String> owner = Optional.ofNullable(network.spec().labelsOrEmpty().get(Labels.STACK));
    if (!owner.equals(service.stack())) {
      return List.of();
    }
    return tasks.stream()
        .flatMap(task -> task.attachmentsOrEmpty().stream())
        .filter(on -> on.network().id().equals(network.id()))
        .flatMap(on -> on.addresses().stream().limit(1))
        .map(Ipv4::withoutLength)
        .sorted()
        .toList();
  }

  /** A run has its stack's names, but not its label: it would count as one of the services. */
  private static Optional<String> stackOf(ClusterState state, Service service) {
    Map<String, String> labels = service.spec().labelsOrEmpty();
    return service.isOneOff()
        ? Optional.ofNullable(labels.get(OneOff.INTO))
            .or(() -> OneOff.stack(labels))
            .or(() ->
                state.serviceNamed(labels.getOrDefault(OneOff.SERVICE, "")).flatMap(Service::stack))
        : service.stack();
  }

  /** The id of {@link #absentNames}. */
  static ServiceId idOfNames(String stack) {
    String hash = UUID.nameUUIDFromBytes(stack.getBytes(StandardCharsets.UTF_8)).toString();
    return new ServiceId(hash.replace("-", "").substring(0, Ids.LENGTH));
  }

  /** A nameless service without addresses holds them, which agents of any version understand. */
  static Optional<ServiceRow> absentNames(ClusterState state, String stack) {
    List<ServiceRow.Presence> networks =
        AbsentNames.reservedBy(new Stack(state, stack)).stream()
            .flatMap(names -> names.byNetwork().entrySet().stream())
            .map(on ->
                new ServiceRow.Presence(
                    on.getKey(),
                    Optional.empty(),
                    SafePatterns.matching(SafePatterns.NAME, on.getValue())))
            .toList();
    return networks.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new ServiceRow(
                idOfNames(stack), "", Optional.of(stack), true, networks, List.of(), List.of()));
  }

  /**
   * Returns whether a task's default route may bypass its node, as with macvlan. Replies then
   * return only if the client's address is replaced by an ingress address. The previous spec counts
   * while its tasks may still serve.
   */
  private static boolean mayBypassItsNode(ClusterState state, Service service) {
    boolean updating = service.updateStatus().flatMap(UpdateStatus::completedAt).isEmpty();
    Stream<ServiceSpec> older = updating ? service.rollbackSpecs() : Stream.empty();
    return Stream.concat(Stream.of(service.spec()), older)
        .flatMap(spec -> spec.taskNetworks().stream())
        .flatMap(config -> NetworkTargets.find(state, config).stream())
        .filter(network -> !Overlay.usesOverlayDriver(network))
        .flatMap(network -> network.spec().driverConfiguration().flatMap(Driver::name).stream())
        .anyMatch(driver -> !driver.equals("bridge"));
  }

  /** The ports that every node answers on for the service, at all its addresses. */
  static List<MeshPort> publishedPorts(Service service) {
    return publicPorts(service.endpoint().portsOrEmpty()).stream()
        .filter(port -> port.published() != 0)
        .toList();
  }

  static List<MeshPort> publicPorts(List<PortConfig> all) {
    return ports(all.stream().filter(port -> port.hostIp().isEmpty()).toList());
  }

  static List<ServiceRow.LoopbackPort> loopbackPorts(Service service) {
    List<ServiceRow.LoopbackPort> rows = new ArrayList<>();
    for (PortConfig port : service.endpoint().portsOrEmpty()) {
      String address = port.hostIp().orElse("");
      if (PortConfig.isLoopback(address) && !port.isDynamic()) {
        ports(List.of(port))
            .forEach(valid -> rows.add(new ServiceRow.LoopbackPort(address, valid)));
      }
    }
    return rows;
  }

  /**
   * Returns the valid ingress ports. The API accepts out-of-range numbers, and one of them would
   * break a node's whole ruleset.
   */
  static List<MeshPort> ports(List<PortConfig> all) {
    return all.stream()
        .filter(port -> port.publishModeOrDefault() == PublishMode.INGRESS)
        .filter(port ->
            isPort(port.targetPortOrZero())
                && (port.isDynamic() || isPort(port.publishedPortOrZero())))
        .map(port ->
            new MeshPort(
                port.protocolOrDefault(),
                (int) port.publishedPortOrZero(),
                (int) port.targetPortOrZero()))
        .toList();
  }

  private static boolean isPort(long number) {
    return number >= 1 && number <= 65_535;
  }
}
