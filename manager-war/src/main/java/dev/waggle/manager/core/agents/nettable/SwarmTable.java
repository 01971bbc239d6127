package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.state.ClusterEvent;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Holding;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.Table;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.lean.TableBase;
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
import java.util.stream.Stream;

/**
 * The swarm's network table: nodes, networks, services and members (tasks and standalone
 * containers). Each node gets a part of it. It is updated event by event, so a row is built once
 * for all nodes, and only when its objects have changed.
 */
final class SwarmTable {
  private final RowSet<NodeRow> nodes = new RowSet<>(row -> List.of());
  private final RowSet<NetworkRow> networks = new RowSet<>(row -> List.of(row.id()));
  private final RowSet<ServiceRow> services =
      new RowSet<>(row -> row.networks().stream().map(ServiceRow.Presence::network).toList());
  private final RowSet<MemberRow> members =
      new RowSet<>(row -> row.addresses().stream().map(MemberRow.Address::network).toList());
  private final RowSet<Network> localNetworks = new RowSet<>(row -> List.of());
  private final List<RowSet<?>> kinds = List.of(nodes, networks, services, members, localNetworks);

  /** How many members each node has on each network. */
  private final Map<NodeId, Map<NetworkId, Integer>> present = new HashMap<>();

  private final Map<String, List<NodeId>> machines = new HashMap<>();
  private final SortedMap<NodeId, SortedMap<String, Leaving>> leaving = new TreeMap<>();

  private Set<TaskId> dueTasks = new HashSet<>();
  private final Set<ServiceId> dueServices = new HashSet<>();
  private final Set<NetworkId> dueNetworks = new HashSet<>();
  private final Set<NodeId> dueNodes = new HashSet<>();
  private Table<NetworkId, Overlay> everywhere = Table.empty();
  private Optional<NetworkId> ingress = Optional.empty();
  private Set<String> standalone = Set.of();
  private Set<NodeId> silent = Set.of();
  private List<NodeId> nodeIds = List.of();
  private Iterator<Task> unread;
  private boolean isNew = true;
  private boolean standaloneDue;
  private ObjectRows.DataPath path = new ObjectRows.DataPath(0, false);
  private long index;

  /** A stopping member. {@code since} is the log index of the first table that marks it so. */
  record Leaving(MemberRow row, long since) {}

  /** Creates an empty table. It is complete once {@link #build} returns true. */
  SwarmTable(ClusterState state) {
    state.nodes().forEach(this::touched);
    state.networks().forEach(this::touched);
    state.services().forEach(this::touched);
    unread = state.tasks().iterator();
  }

  /** Adds the rows of more tasks. Returns true when the table is complete and may be sent. */
  boolean build(ClusterState state, Set<NodeId> nowSilent, int tasks) {
    for (int i = 0; i < tasks && unread.hasNext(); i++) {
      touched(unread.next());
    }
    follow(state, nowSilent);
    isNew = false;
    kinds.forEach(RowSet::hash);
    markSent();
    if (unread.hasNext()) {
      return false;
    }
    unread = Collections.emptyIterator(); // releases the initial state
    return true;
  }

  void applied(ClusterEvent event, ClusterState state) {
    event.before().ifPresent(this::touched);
    event.after().ifPresent(this::touched);
    if (!standaloneDue && !Holding.isUntouched(event.before(), event.after())) {
      // A standalone container may have been waiting for this address.
      standaloneDue =
          event.before().stream()
              .flatMap(former -> Holding.of(former).stream())
              .anyMatch(held -> state.holdings().isHeldByStandalone(held));
    }
  }

  private void touched(StoredObject object) {
    if (object instanceof Task task && task.networksAttachments().isPresent()) {
      dueTasks.add(task.id());
      task.attachmentsOrEmpty().forEach(on -> dueNetworks.add(on.network().id()));
    } else if (object instanceof Service service) {
      dueServices.add(service.id());
    } else if (object instanceof Network network) {
      dueNetworks.add(network.id());
    } else if (object instanceof Cluster) {
      networks.all().stream().filter(NetworkRow::ingress).forEach(row -> dueNetworks.add(row.id()));
    } else if (object instanceof Node node) {
      dueNodes.add(node.id());
      node.bookkeeping().network().ifPresent(part -> dueTasks.addAll(part.reported().stopping()));
    }
  }

  /**
   * Updates the rows from the state. Returns whether there may be changes to send.
   *
   * @param nowSilent the nodes whose machines do not answer
   */
  boolean follow(ClusterState state, Set<NodeId> nowSilent) {
    index = state.appliedIndex();
    if (!silent.equals(nowSilent)) {
      dueNodes.addAll(silent);
      dueNodes.addAll(nowSilent);
      silent = nowSilent;
    }
    if (!dueNetworks.isEmpty()) {
      followSharedNetworks(state);
    }
    boolean hasNodes = !dueNodes.isEmpty();
    if (hasNodes) {
      followNodes(state);
    }
    if (hasNodes || standaloneDue) {
      followStandalone(state);
    }
    dueNetworks.forEach(id -> networks.set(id.value(), ObjectRows.network(state, id, path)));
    dueNetworks.forEach(id -> localNetworks.set(id.value(), ObjectRows.localNetwork(state, id)));
    dueServices.forEach(id -> followService(state, id));
    dueTasks.forEach(
        id ->
            member(id.value(), state.tasks().get(id).flatMap(task -> MemberRows.of(state, task))));
    Stream.of(dueNodes, dueNetworks, dueServices).forEach(Set::clear);
    dueTasks = new HashSet<>(); // clear() would keep the capacity, and slow every step

    return hasNodes || kinds.stream().anyMatch(RowSet::hasChanges);
  }

  private void followSharedNetworks(ClusterState state) {
    Optional<NetworkId> now = state.holdings().ingress().map(Network::id);
    if (!now.equals(ingress)) {
      state.services().keys().forEach(dueServices::add);
    }
    if (!now.equals(ingress) || !everywhere.equals(state.holdings().everywhere())) {
      state.nodes().keys().forEach(dueNodes::add);
    }
    ingress = now;
    everywhere = state.holdings().everywhere();
  }

  private void followNodes(ClusterState state) {
    for (NodeId id : dueNodes) {
      Optional<Node> node = state.nodes().get(id);
      Optional<NodeRow> row =
          node.flatMap(found -> ObjectRows.node(state, found, !silent.contains(id)));
      if (!nodes.set(id.value(), row).map(NodeRow::hostname).equals(row.map(NodeRow::hostname))
          && !isNew) {
        state.tasksOn(id).forEach(this::touched);
      }
    }
    nodeIds = List.copyOf(nodes.all().stream().map(NodeRow::id).sorted().toList());
    machines.clear();
    nodes
        .all()
        .forEach(
            row -> machines.computeIfAbsent(row.address(), key -> new ArrayList<>()).add(row.id()));
    ObjectRows.DataPath before = path;
    path = ObjectRows.dataPath(state);
    networks.all().stream()
        .filter(
            row -> !path.equals(before) || row.attachable() || !state.networks().contains(row.id()))
        .forEach(row -> dueNetworks.add(row.id()));
  }

  private void followStandalone(ClusterState state) {
    Map<String, MemberRow> now = MemberRows.standalone(state);
    Stream.concat(standalone.stream(), now.keySet().stream())
        .forEach(id -> member(id, Optional.ofNullable(now.get(id))));
    standalone = now.keySet();
    standaloneDue = false;
  }

  private void followService(ClusterState state, ServiceId id) {
    Optional<ServiceRow> row =
        state.services().get(id).flatMap(service -> ObjectRows.service(state, service));
    if (!services.set(id.value(), row).map(ServiceRow::ports).equals(row.map(ServiceRow::ports))
        && !isNew) {
      state.tasksOf(id).forEach(task -> dueTasks.add(task.id()));
    }
  }

  private void member(String id, Optional<MemberRow> row) {
    row.ifPresent(now -> count(now, 1));
    Optional<MemberRow> before = members.set(id, row);
    before.ifPresent(was -> count(was, -1));
    long since = before.flatMap(this::forgetLeaving).map(Leaving::since).orElse(index);
    row.filter(now -> now.duty() == MemberRow.Duty.LEAVING)
        .ifPresent(
            now ->
                leaving
                    .computeIfAbsent(now.node(), node -> new TreeMap<>())
                    .put(id, new Leaving(now, since)));
  }

  private Optional<Leaving> forgetLeaving(MemberRow member) {
    SortedMap<String, Leaving> ofNode = leaving.get(member.node());
    if (ofNode == null) {
      return Optional.empty();
    }
    Optional<Leaving> known = Optional.ofNullable(ofNode.remove(member.id()));
    if (ofNode.isEmpty()) {
      leaving.remove(member.node());
    }
    return known;
  }

  private void count(MemberRow member, int more) {
    Map<NetworkId, Integer> counts = present.computeIfAbsent(member.node(), id -> new HashMap<>());
    for (MemberRow.Address at : member.addresses()) {
      counts.merge(at.network(), more, Integer::sum);
      counts.remove(at.network(), 0);
    }
    if (counts.isEmpty()) {
      present.remove(member.node());
    }
  }

  /** Ingress, the attachable networks, and those of the members on the node's machine. */
  Set<NetworkId> networksOf(NodeId node) {
    Set<NetworkId> all = new HashSet<>(everywhere.keys().toList());
    for (NodeId beside :
        nodes.get(node.value()).map(row -> machines.get(row.address())).orElse(List.of(node))) {
      all.addAll(present.getOrDefault(beside, Map.of()).keySet());
    }
    return all;
  }

  /** Returns the stopping members, by node and member id. */
  SortedMap<NodeId, SortedMap<String, Leaving>> leaving() {
    return leaving;
  }

  NetworkTable whole(Set<NetworkId> has, Set<Integer> leftOut) {
    return new NetworkTable(
        nodes.whole(has, leftOut),
        networks.whole(has, leftOut),
        services.whole(has, leftOut),
        members.whole(has, leftOut),
        localNetworks.whole(has, leftOut));
  }

  /** Returns the digest of the table for a node with these networks. */
  TableDigest digest(Set<NetworkId> has) {
    long[] sums = new long[TableDigest.BUCKETS];
    kinds.forEach(kind -> kind.addHashes(has, sums));
    return TableDigest.of(sums);
  }

  NetworkTable changes(Set<NetworkId> had, Set<NetworkId> has, List<String> removed) {
    return new NetworkTable(
        nodes.changes(had, has, removed),
        networks.changes(had, has, removed),
        services.changes(had, has, removed),
        members.changes(had, has, removed),
        localNetworks.changes(had, has, removed));
  }

  /** Returns the base for delta-encoding a message to nodes that last had these networks. */
  TableBase base(ManagerMessage.Networks message, Set<NetworkId> had) {
    Map<String, MemberRow> replaced = new HashMap<>();
    if (!message.whole()) {
      for (MemberRow row : message.put().members()) {
        members.lastSent(row.id(), had).ifPresent(was -> replaced.put(row.id(), was));
      }
    }
    return new TableBase(nodeIds, replaced);
  }

  void markSent() {
    kinds.forEach(RowSet::markSent);
  }
}
