package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.deciders.schedule.NodeChecks;
import dev.waggle.manager.core.rules.diagnosis.Attempt;
import dev.waggle.manager.core.rules.diagnosis.Memo;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Caches the health of all objects in one state. Lists are sorted by name, then id, with the
 * recipes last.
 */
public final class SwarmHealth {
  private final ClusterState state;
  private final RuntimeFacts facts;
  private final NodeChecks checks;
  private final Map<ServiceId, ServiceHealth> healthById = new HashMap<>();
  private final Memo<List<ServiceHealth>> services = new Memo<>(this::computeServices);
  private final Memo<List<NodeHealth>> nodes = new Memo<>(this::computeNodes);
  private final Memo<List<NetworkUse>> networks = new Memo<>(() -> NetworkUse.all(state()));
  private final Memo<List<PayloadUse>> secrets = new Memo<>(() -> PayloadUse.secrets(state()));
  private final Memo<List<PayloadUse>> configs = new Memo<>(() -> PayloadUse.configs(state()));
  private final Memo<List<StackHealth>> stacks = new Memo<>(() -> StackHealth.all(this));
  private final Memo<Frame> frame = new Memo<>(() -> Frame.of(this));
  private final Memo<Map<NodeId, List<Placed>>> placed = new Memo<>(this::groupByNode);
  private final Memo<Some> meshNodes = new Memo<>(this::findMeshNodes);

  private final Memo<List<SiteHealth>> sites = new Memo<>(() -> SiteHealth.all(facts().sites()));
  private final Memo<Map<String, List<SiteHealth>>> sitesByService =
      new Memo<>(
          () -> sites().stream().collect(Collectors.groupingBy(one -> one.status().service())));
  private final Memo<VolumePins> pins = new Memo<>(() -> VolumePins.of(state()));

  /** A task with its service. */
  public record Placed(ServiceHealth service, Attempt attempt) {}

  public SwarmHealth(ClusterState state, RuntimeFacts facts) {
    this.state = state;
    this.facts = facts;
    this.checks = new NodeChecks(state, this::takesTasks);
  }

  public ClusterState state() {
    return state;
  }

  public long index() {
    return state.appliedIndex();
  }

  public RuntimeFacts facts() {
    return facts;
  }

  public NodeChecks checks() {
    return checks;
  }

  VolumePins pins() {
    return pins.get();
  }

  public Frame frame() {
    return frame.get();
  }

  public List<ServiceHealth> services() {
    return services.get();
  }

  public List<NodeHealth> nodes() {
    return nodes.get();
  }

  public List<NetworkUse> networks() {
    return networks.get();
  }

  public List<PayloadUse> secrets() {
    return secrets.get();
  }

  public List<PayloadUse> configs() {
    return configs.get();
  }

  public List<StackHealth> stacks() {
    return stacks.get();
  }

  public List<SiteHealth> sites() {
    return sites.get();
  }

  List<SiteHealth> sitesOf(Service service) {
    return sitesByService.get().getOrDefault(service.name(), List.of());
  }

  /** The tasks that are assigned to the node and have not ended; none on a node that is Down. */
  public List<Placed> placedOn(NodeId node) {
    return placed.get().getOrDefault(node, List.of());
  }

  public boolean runsOn(ServiceHealth service, NodeId node) {
    return placedOn(node).stream().anyMatch(one -> one.service().equals(service));
  }

  /** The nodes on which ports of the routing mesh are open. */
  public Some meshNodes() {
    return meshNodes.get();
  }

  /** Finds a service by name or id. Throws a rejection if there is none. */
  public ServiceHealth service(String reference) {
    return of(References.service(state, reference).orThrow());
  }

  /** Finds a node by name or id. Throws a rejection if there is none. */
  public NodeId node(String reference) {
    return References.node(state, reference).orThrow().id();
  }

  /** Returns the health of the task's service; empty if the service was removed. */
  Optional<ServiceHealth> serviceOf(Task task) {
    return task.serviceId().flatMap(state.services()::get).map(this::of);
  }

  /** Returns the node's name, or its id if it was removed. */
  public String nameOf(NodeId node) {
    return state.nodes().get(node).map(Texts::name).orElse(node.value());
  }

  private ServiceHealth of(Service service) {
    return healthById.computeIfAbsent(service.id(), _ -> new ServiceHealth(this, service));
  }

  private List<ServiceHealth> computeServices() {
    return state.services().stream().map(this::of).sorted(ServiceHealth.BY_NAME).toList();
  }

  private Map<NodeId, List<Placed>> groupByNode() {
    Map<NodeId, List<Placed>> byNode = new HashMap<>();
    for (ServiceHealth service : services()) {
      for (Attempt attempt : service.replicas().attempts()) {
        if (attempt.isPlaced()) {
          attempt
              .task()
              .nodeId()
              .ifPresent(node ->
                  byNode
                      .computeIfAbsent(node, _ -> new ArrayList<>())
                      .add(new Placed(service, attempt)));
        }
      }
    }
    return byNode;
  }

  private Some findMeshNodes() {
    return Some.of(
        nodes().stream()
            .filter(node -> !node.isDown())
            .filter(node ->
                node.node()
                    .bookkeeping()
                    .network()
                    .filter(part -> part.reported().overlayReady())
                    .isPresent())
            .map(NodeHealth::name));
  }

  private List<NodeHealth> computeNodes() {
    return state.nodes().stream()
        .map(node -> NodeHealth.of(node, facts))
        .sorted(Comparator.comparing(NodeHealth::name))
        .toList();
  }

  /** Whether the node has a session and reports that it is ready. */
  public boolean takesTasks(NodeId node) {
    return LiveStatus.isReady(facts.liveStatuses(), node);
  }
}
