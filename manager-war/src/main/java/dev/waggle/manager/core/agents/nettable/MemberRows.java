package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.AllocationIndex;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.lookup.StandaloneAttachments;
import dev.waggle.manager.core.state.lookup.TaskNames;
import dev.waggle.manager.core.state.slot.Serving;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.spec.Platform;
import dev.waggle.model.spec.container.DnsConfig;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.template.Template;
import dev.waggle.model.template.TemplateException;
import dev.waggle.model.template.TemplateScope;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.MeshPort;
import dev.waggle.protocol.network.ServiceRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Builds the network table's rows for tasks and standalone containers. */
final class MemberRows {
  private static final int SHORT_ID = 12;

  private MemberRows() {}

  /** Empty for a task without a node or without an address. */
  static Optional<MemberRow> of(
      ClusterState state, Task task, Predicate<ServiceId> hasHealthyTask) {
    List<MemberRow.Address> addresses =
        task.attachmentsOrEmpty().stream()
            .flatMap(on ->
                on.addresses().stream()
                    .map(cidr -> MemberRow.Address.of(on.network().id(), Ipv4.withoutLength(cidr))))
            .toList();
    if (addresses.isEmpty() || task.state().isBefore(TaskState.ASSIGNED)) {
      return Optional.empty();
    }
    return task.nodeId()
        .flatMap(state.nodes()::get)
        .flatMap(node ->
            state
                .specOf(task)
                .map(spec ->
                    new MemberRow(
                        task.id().value(),
                        task.serviceId(),
                        node.id(),
                        trafficState(task, node, hasHealthyTask),
                        addresses,
                        names(TaskNames.of(state, task), task, spec, node),
                        nameservers(spec),
                        ports(state, spec))));
  }

  private static MemberRow.TrafficState trafficState(
      Task task, Node node, Predicate<ServiceId> hasHealthyTask) {
    boolean isStopping =
        node.bookkeeping()
            .network()
            .filter(part -> part.reported().stopping().contains(task.id()))
            .isPresent();
    if (isStopping
        || task.desiredState().isAfter(TaskState.COMPLETE)
        || task.state().isTerminal()) {
      return MemberRow.TrafficState.LEAVING;
    }
    return task.state() == TaskState.RUNNING && !Serving.isPassedOver(task, hasHealthyTask)
        ? MemberRow.TrafficState.SERVING
        : MemberRow.TrafficState.NOT_YET_SERVING;
  }

  private static List<String> names(String name, Task task, RetainedSpec spec, Node node) {
    String hostname =
        spec.taskTemplate()
            .containerOrEmpty()
            .hostname()
            .map(text -> expanded(text, scope(name, task, spec, node)))
            .orElse("");
    String container = task.status().containerStatus().map(ContainerStatus::containerId).orElse("");
    return SafePatterns.matching(
        SafePatterns.NAME,
        List.of(name, hostname, container.substring(0, Math.min(SHORT_ID, container.length()))));
  }

  private static String expanded(String hostname, TemplateScope scope) {
    try {
      return Template.expandName(hostname, scope);
    } catch (TemplateException _) {
      return ""; // the template is too costly, or invalid, which the task's node will report
    }
  }

  private static TemplateScope scope(String name, Task task, RetainedSpec spec, Node node) {
    Platform platform = node.description().platform();
    return new TemplateScope(
        new TemplateScope.ServiceNames(
            spec.serviceId().value(), spec.serviceName(), spec.serviceLabels()),
        new TemplateScope.NodeNames(
            node.id().value(),
            node.hostname(),
            platform.os().orElse(""),
            platform.architecture().orElse("")),
        new TemplateScope.TaskNames(
            task.id().value(),
            name,
            task.slot() > 0 ? Long.toString(task.slot()) : node.id().value()),
        Map.of());
  }

  private static List<String> nameservers(RetainedSpec spec) {
    return SafePatterns.matching(
        SafePatterns.NAMESERVER,
        spec.taskTemplate()
            .containerOrEmpty()
            .dnsConfig()
            .flatMap(DnsConfig::nameservers)
            .orElse(List.of()));
  }

  /** A task that was deployed for loopback serves no public port: it may lack the new password. */
  private static List<MeshPort> ports(ClusterState state, RetainedSpec spec) {
    List<PortConfig> own = spec.endpoint().orElse(EndpointSpec.EMPTY).portsOrEmpty();
    Service service = state.services().get(spec.serviceId()).orElse(null);
    if (service == null || own.isEmpty()) {
      return List.of();
    }
    List<MeshPort> loopback =
        ObjectRows.loopbackPorts(service).stream().map(ServiceRow.LoopbackPort::port).toList();
    return Stream.concat(
            served(ObjectRows.publishedPorts(service), ObjectRows.publicPorts(own)).stream(),
            served(loopback, ObjectRows.ports(own)).stream())
        .toList();
  }

  /** A task of an older spec serves a port if its published or its target port matches. */
  private static List<MeshPort> served(List<MeshPort> published, List<MeshPort> taskPorts) {
    Set<MeshPort> exactPorts = new HashSet<>(taskPorts);
    List<MeshPort> served = new ArrayList<>();
    for (MeshPort port : published) {
      if (exactPorts.contains(port)) {
        served.add(port);
      } else {
        List<MeshPort> sameProtocol =
            taskPorts.stream().filter(old -> old.protocol() == port.protocol()).toList();
        sameProtocol.stream()
            .filter(old -> old.published() == port.published())
            .findFirst()
            .or(() ->
                sameProtocol.stream().anyMatch(old -> old.target() == port.target())
                    ? Optional.of(port)
                    : Optional.empty())
            .ifPresent(served::add);
      }
    }
    return served;
  }

  /**
   * Returns the rows of all standalone containers and leases, by id. Addresses can collide: nodes
   * that share an engine report the same containers, and users can pick any address. An address
   * goes to the machine that has leased it, or else to the first that reports it.
   */
  static Map<String, MemberRow> standalone(ClusterState state) {
    Map<String, MemberRow> rows = new HashMap<>();
    Set<MemberRow.Address> taken = new HashSet<>();
    Map<MemberRow.Address, String> leased = new HashMap<>();
    for (Node node : state.nodes()) {
      for (MemberRow lease : LeaseRows.of(node).toList()) {
        rows.put(lease.id(), lease);
        leased.put(lease.addresses().getFirst(), machineAddress(node));
      }
    }
    for (Node node : state.nodes()) {
      for (NodeNetwork.StandaloneContainer container : StandaloneAttachments.of(node)) {
        List<MemberRow.Address> addresses =
            container.addresses().stream()
                .filter(addr ->
                    (machineAddress(node)
                                .equals(leased.get(MemberRow.Address.of(addr.network(), addr.ip())))
                            || isOpenToStandalone(state.allocations(), addr))
                        && taken.add(MemberRow.Address.of(addr.network(), addr.ip())))
                .map(addr ->
                    new MemberRow.Address(addr.network(), addr.ip(), addr.mac(), addr.aliases()))
                .toList();
        if (!addresses.isEmpty()) {
          rows.putIfAbsent(
              container.id(),
              new MemberRow(
                  container.id(),
                  Optional.empty(),
                  node.id(),
                  MemberRow.TrafficState.SERVING,
                  addresses,
                  container.names(),
                  container.nameservers(),
                  List.of()));
        }
      }
    }
    return rows;
  }

  private static String machineAddress(Node node) {
    return node.bookkeeping().network().map(part -> part.reported().address()).orElse("");
  }

  private static boolean isOpenToStandalone(
      AllocationIndex allocations, NodeNetwork.StandaloneAddress addr) {
    long address = Ipv4.number(addr.ip());
    return !allocations.isHeld(AllocatedNumber.addresses(addr.network()), address)
        && allocations
            .overlaysOnAllNodes()
            .get(addr.network())
            .filter(overlay ->
                overlay.network().spec().isAttachable()
                    && overlay.subnet().contains(address)
                    && overlay.gateway() != address)
            .isPresent();
  }
}
