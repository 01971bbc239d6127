package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.slot.Serving;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.ConsoleSession;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.StackValues;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.Volume;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.compact.TableBase;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.protocol.network.NodeRow;
import dev.waggle.protocol.network.ServiceRow;
import dev.waggle.protocol.network.TableDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The swarm's network table: nodes, networks, services and members (tasks and standalone
 * containers). Each node gets a part of it. It is updated event by event, so a row is built once
 * for all nodes, and only when its objects have changed.
 */
final class SwarmTable {
  private final RowSet<NodeRow> nodes = new RowSet<>(_ -> List.of());
  private final RowSet<NetworkRow> networks = new RowSet<>(row -> List.of(row.id()));
  private final RowSet<ServiceRow> services =
      new RowSet<>(row -> row.networks().stream().map(ServiceRow.Presence::network).toList());
  private final RowSet<MemberRow> members =
      new RowSet<>(row -> row.addresses().stream().map(MemberRow.Address::network).toList());
  private final RowSet<Network> localNetworks = new RowSet<>(_ -> List.of());
  private final List<RowSet<?>> kinds = List.of(nodes, networks, services, members, localNetworks);

  /** How many members each node has on each network. */
  private final Map<NodeId, Map<NetworkId, Integer>> memberCounts = new HashMap<>();

  private final Map<String, List<NodeId>> nodesByAddress = new HashMap<>();
  private final SortedMap<NodeId, SortedMap<String, Leaving>> leaving = new TreeMap<>();

  private Set<TaskId> dirtyTasks = new HashSet<>();
  private Set<ServiceId> withDirtyTasks = new HashSet<>();
  private final Set<ServiceId> dirtyServices = new HashSet<>();
  private final Set<String> dirtyStacks = new HashSet<>();
  private final Set<NetworkId> dirtyNetworks = new HashSet<>();
  private final Set<NodeId> dirtyNodes = new HashSet<>();

  /** The services that may have a starting task. */
  private final Set<ServiceId> starting = new HashSet<>();

  /** Of the services with an unhealthy task, those that also have a healthy one. */
  private Set<ServiceId> covered = Set.of();

  private Table<NetworkId, Overlay> overlaysOnAllNodes = Table.empty();
  private Optional<NetworkId> ingress = Optional.empty();
  private Set<String> standalone = Set.of();
  private Set<NodeId> unreachable = Set.of();
  private List<NodeId> nodeIds = List.of();
  private Iterator<Task> unreadTasks;
  private boolean isNew = true;
  private boolean standaloneDirty;
  private ObjectRows.DataPath path = new ObjectRows.DataPath(0, false);
  private long index;

  /** A stopping member. {@code since} is the log index of the first table that marks it so. */
  record Leaving(MemberRow row, long since) {}

  /** Creates an empty table. It is complete once {@link #build} returns true. */
  SwarmTable(ClusterState state) {
    state.nodes().forEach(this::markDirty);
    state.networks().forEach(this::markDirty);
    state.services().forEach(this::markDirty);
    unreadTasks = state.tasks().iterator();
  }

  /** Adds the rows of more tasks. Returns true when the table is complete and may be sent. */
  boolean build(ClusterState state, Set<NodeId> nowUnreachable, int tasks) {
    for (int i = 0; i < tasks && unreadTasks.hasNext(); i++) {
      markDirty(unreadTasks.next());
    }
    update(state, nowUnreachable);
    isNew = false;
    kinds.forEach(RowSet::hashChanged);
    markSent();
    if (unreadTasks.hasNext()) {
      return false;
    }
    unreadTasks = Collections.emptyIterator(); // releases the initial state
    return true;
  }

  void onApplied(ClusterEvent event, ClusterState state) {
    event.before().ifPresent(this::markDirty);
    event.after().ifPresent(this::markDirty);
    if (!standaloneDirty && !AllocatedNumber.isUnchanged(event.before(), event.after())) {
      // A standalone container may have been waiting for this address.
      standaloneDirty =
          event.before().stream()
              .flatMap(former -> AllocatedNumber.of(former).stream())
              .anyMatch(held -> state.allocations().isHeldByStandalone(held));
    }
  }

  private void markDirty(StoredObject object) {
    switch (object) {
      case Task task when task.networksAttachments().isPresent() -> {
        dirtyTasks.add(task.id());
        task.serviceId().ifPresent(withDirtyTasks::add);
        if (task.state() == TaskState.STARTING) {
          task.serviceId().ifPresent(starting::add);
        }
        task.attachmentsOrEmpty().forEach(on -> dirtyNetworks.add(on.network().id()));
      }
      case Service service -> {
        dirtyServices.add(service.id());
        service
            .stack()
            .or(() -> OneOff.stack(service.spec().labelsOrEmpty()))
            .ifPresent(dirtyStacks::add);
      }
      case StackRevision revision -> dirtyStacks.add(revision.stack());
      case Network network -> dirtyNetworks.add(network.id());
      case Cluster _ ->
          networks.all().stream()
              .filter(NetworkRow::ingress)
              .forEach(row -> dirtyNetworks.add(row.id()));
      case Node node -> {
        dirtyNodes.add(node.id());
        node.bookkeeping()
            .network()
            .ifPresent(part -> dirtyTasks.addAll(part.reported().stopping()));
      }
      case Task _,
          Secret _,
          Config _,
          Volume _,
          RetainedSpec _,
          ConsoleSession _,
          StackValues _,
          StoredImage _ -> {}
    }
  }

  /**
   * Updates the rows from the state. Returns whether there may be changes to send.
   *
   * @param nowUnreachable the nodes whose machines do not answer
   */
  boolean update(ClusterState state, Set<NodeId> nowUnreachable) {
    index = state.appliedIndex();
    if (!unreachable.equals(nowUnreachable)) {
      dirtyNodes.addAll(unreachable);
      dirtyNodes.addAll(nowUnreachable);
      unreachable = nowUnreachable;
    }
    if (!dirtyNetworks.isEmpty()) {
      updateSharedNetworks(state);
    }
    boolean nodesChanged = !dirtyNodes.isEmpty();
    if (nodesChanged) {
      updateNodes(state);
    }
    if (nodesChanged || standaloneDirty) {
      updateStandalone(state);
    }
    dirtyNetworks.forEach(id -> networks.set(id.value(), ObjectRows.network(state, id, path)));
    dirtyNetworks.forEach(id -> localNetworks.set(id.value(), ObjectRows.localNetwork(state, id)));
    markSiblings(state, nodesChanged || !dirtyStacks.isEmpty());
    dirtyServices.forEach(id -> updateService(state, id));
    dirtyStacks.forEach(name ->
        services.set(ObjectRows.idOfNames(name).value(), ObjectRows.absentNames(state, name)));
    dirtyTasks.forEach(id ->
        setMember(
            id.value(),
            state.tasks().get(id).flatMap(task -> MemberRows.of(state, task, covered::contains))));
    Stream.of(dirtyNodes, dirtyNetworks, dirtyServices, dirtyStacks).forEach(Set::clear);
    dirtyTasks = new HashSet<>(); // clear() would keep the capacity, and slow every step

    return nodesChanged || kinds.stream().anyMatch(RowSet::hasChanges);
  }

  /**
   * The rows for unhealthy and starting tasks also depend on their siblings, and on those nodes.
   */
  private void markSiblings(ClusterState state, boolean ofAll) {
    Set<ServiceId> before = covered;
    covered = new HashSet<>();
    Set<ServiceId> seen = new HashSet<>();
    for (Task task : state.unhealthyTasks()) {
      ServiceId id = task.serviceId().orElse(null);
      if (id != null
          && seen.add(id)
          && (ofAll || withDirtyTasks.contains(id)
              ? Serving.hasHealthyTask(state, id)
              : before.contains(id))) {
        covered.add(id);
      }
      if (id != null && covered.contains(id) != before.contains(id)) {
        dirtyTasks.add(task.id());
      }
    }
    for (ServiceId id : List.copyOf(ofAll ? starting : withDirtyTasks)) {
      if (starting.contains(id)) {
        dirtyServices.add(id);
        if (!Serving.mayHaveFounders(state, id)) {
          starting.remove(id);
        }
      }
    }
    withDirtyTasks = new HashSet<>();
  }

  private void updateSharedNetworks(ClusterState state) {
    Optional<NetworkId> latest = state.allocations().ingress().map(Network::id);
    if (!latest.equals(ingress)) {
      state.services().keys().forEach(dirtyServices::add);
    }
    if (!latest.equals(ingress)
        || !overlaysOnAllNodes.equals(state.allocations().overlaysOnAllNodes())) {
      state.nodes().keys().forEach(dirtyNodes::add);
    }
    ingress = latest;
    overlaysOnAllNodes = state.allocations().overlaysOnAllNodes();
  }

  private void updateNodes(ClusterState state) {
    for (NodeId id : dirtyNodes) {
      Optional<Node> node = state.nodes().get(id);
      Optional<NodeRow> row =
          node.flatMap(found -> ObjectRows.node(state, found, !unreachable.contains(id)));
      if (!nodes.set(id.value(), row).map(NodeRow::hostname).equals(row.map(NodeRow::hostname))
          && !isNew) {
        state.tasksOn(id).forEach(this::markDirty);
      }
    }
    nodeIds = List.copyOf(nodes.all().stream().map(NodeRow::id).sorted().toList());
    nodesByAddress.clear();
    nodes
        .all()
        .forEach(row ->
            nodesByAddress.computeIfAbsent(row.address(), _ -> new ArrayList<>()).add(row.id()));
    ObjectRows.DataPath before = path;
    path = ObjectRows.dataPath(state);
    networks.all().stream()
        .filter(
            row -> !path.equals(before) || row.attachable() || !state.networks().contains(row.id()))
        .forEach(row -> dirtyNetworks.add(row.id()));
  }

  private void updateStandalone(ClusterState state) {
    Map<String, MemberRow> latest = MemberRows.standalone(state);
    Stream.concat(standalone.stream(), latest.keySet().stream())
        .forEach(id -> setMember(id, Optional.ofNullable(latest.get(id))));
    standalone = latest.keySet();
    standaloneDirty = false;
  }

  private void updateService(ClusterState state, ServiceId id) {
    Optional<ServiceRow> row =
        state.services().get(id).flatMap(service -> ObjectRows.service(state, service));
    Function<ServiceRow, List<?>> ports = one -> List.of(one.ports(), one.loopbackPorts());
    if (!services.set(id.value(), row).map(ports).equals(row.map(ports)) && !isNew) {
      state.tasksOf(id).forEach(task -> dirtyTasks.add(task.id()));
    }
  }

  private void setMember(String id, Optional<MemberRow> row) {
    row.ifPresent(latest -> count(latest, 1));
    Optional<MemberRow> before = members.set(id, row);
    before.ifPresent(was -> count(was, -1));
    long since = before.flatMap(this::forgetLeaving).map(Leaving::since).orElse(index);
    row.filter(latest -> latest.trafficState() == MemberRow.TrafficState.LEAVING)
        .ifPresent(latest ->
            leaving
                .computeIfAbsent(latest.node(), _ -> new TreeMap<>())
                .put(id, new Leaving(latest, since)));
  }

  private Optional<Leaving> forgetLeaving(MemberRow member) {
    SortedMap<String, Leaving> ofNode = leaving.get(member.node());
    if (ofNode == null) {
      return Optional.empty();
    }
    Optional<Leaving> entry = Optional.ofNullable(ofNode.remove(member.id()));
    if (ofNode.isEmpty()) {
      leaving.remove(member.node());
    }
    return entry;
  }

  private void count(MemberRow member, int delta) {
    Map<NetworkId, Integer> counts =
        memberCounts.computeIfAbsent(member.node(), _ -> new HashMap<>());
    for (MemberRow.Address at : member.addresses()) {
      counts.merge(at.network(), delta, Integer::sum);
      counts.remove(at.network(), 0);
    }
    if (counts.isEmpty()) {
      memberCounts.remove(member.node());
    }
  }

  /** Ingress, the attachable networks, and those of the members on the node's machine. */
  Set<NetworkId> networksOf(NodeId node) {
    Set<NetworkId> all = new HashSet<>(overlaysOnAllNodes.keys().toList());
    for (NodeId colocated :
        nodes
            .get(node.value())
            .map(row -> nodesByAddress.get(row.address()))
            .orElse(List.of(node))) {
      all.addAll(memberCounts.getOrDefault(colocated, Map.of()).keySet());
    }
    return all;
  }

  /** Returns the stopping members, by node and member id. */
  SortedMap<NodeId, SortedMap<String, Leaving>> leaving() {
    return leaving;
  }

  NetworkTable fullTable(Set<NetworkId> current, Set<Integer> skipped) {
    return new NetworkTable(
        nodes.rowsFor(current, skipped),
        networks.rowsFor(current, skipped),
        services.rowsFor(current, skipped),
        members.rowsFor(current, skipped),
        localNetworks.rowsFor(current, skipped));
  }

  /** Returns the digest of the table for a node with these networks. */
  TableDigest digest(Set<NetworkId> current) {
    long[] sums = new long[TableDigest.BUCKETS];
    kinds.forEach(kind -> kind.addHashes(current, sums));
    return TableDigest.of(sums);
  }

  NetworkTable changes(Set<NetworkId> previous, Set<NetworkId> current, List<String> removed) {
    return new NetworkTable(
        nodes.changes(previous, current, removed),
        networks.changes(previous, current, removed),
        services.changes(previous, current, removed),
        members.changes(previous, current, removed),
        localNetworks.changes(previous, current, removed));
  }

  /** Returns the base for delta-encoding a message to nodes that last had these networks. */
  TableBase base(ManagerMessage.Networks message, Set<NetworkId> previous) {
    Map<String, MemberRow> replaced = new HashMap<>();
    if (!message.whole()) {
      for (MemberRow row : message.put().members()) {
        members.lastSent(row.id(), previous).ifPresent(was -> replaced.put(row.id(), was));
      }
    }
    return new TableBase(nodeIds, replaced);
  }

  void markSent() {
    kinds.forEach(RowSet::markSent);
  }
}
