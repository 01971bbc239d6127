package dev.waggle.agent.core.mesh;

import dev.waggle.agent.core.mesh.MeshPlan.Backend;
import dev.waggle.agent.core.mesh.MeshPlan.HostPort;
import dev.waggle.agent.core.mesh.MeshPlan.Neighbour;
import dev.waggle.agent.core.network.Bag;
import dev.waggle.agent.core.network.CollectionDiff;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.protocol.network.MemberRow;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The part of a {@link MeshPlan} that grows with the members (tasks and standalone containers):
 * neighbour entries and load balancer targets. Immutable; {@link #next} applies only the changes.
 */
public final class Endpoints {
  private static final Comparator<MemberRow> BY_ID = Comparator.comparing(MemberRow::id);

  /** The last entry for an address wins. A machine's MAC sorts after a container's, so it wins. */
  private static final Comparator<Neighbour> NEIGHBOURS =
      Comparator.comparing(Neighbour::ip)
          .thenComparing(Neighbour::network)
          .thenComparing(Neighbour::mac)
          .thenComparing(Neighbour::via);

  private static final Comparator<Backend> BACKENDS =
      Comparator.comparing(Backend::ip)
          .thenComparingInt(Backend::port)
          .thenComparing(Backend::machine)
          .thenComparing(one -> one.otherAddresses().toString());

  private final Layout layout;
  private final List<MemberRow> members;
  private final List<MemberRow> localMembers;
  private final Bag<Neighbour> neighbours;

  /** How many neighbours each machine has on each encrypted network. */
  private final Map<Sender, Integer> senders;

  private final Map<Pool<NetworkId>, List<String>> targets;
  private final Map<Pool<HostPort>, List<Backend>> backends;

  private record Sender(NetworkId network, String via) {}

  /** The tasks of a service on a network, or behind a port. */
  private record Pool<K>(ServiceId service, K at) {}

  /** The neighbours and load balancer entries that a change of members adds and removes. */
  private static final class Changes {
    private final CollectionDiff<Neighbour> neighbours = new CollectionDiff<>();
    private final Map<Pool<NetworkId>, CollectionDiff<String>> targets = new HashMap<>();
    private final Map<Pool<HostPort>, CollectionDiff<Backend>> backends = new HashMap<>();
    private boolean touchesLocal;

    void add(MemberRow member, Layout layout, boolean added) {
      touchesLocal |= layout.machines().isHere(member.node());
      layout.addNeighbours(member, added ? neighbours.added() : neighbours.removed());
      if (member.service().isPresent()) {
        ServiceId service = member.service().get();
        layout.targets(member, (on, ip) -> side(targets, new Pool<>(service, on), added).add(ip));
        layout.backends(
            member, (port, task) -> side(backends, new Pool<>(service, port), added).add(task));
      }
    }

    private static <K, T> List<T> side(Map<K, CollectionDiff<T>> pools, K pool, boolean added) {
      CollectionDiff<T> change = pools.computeIfAbsent(pool, _ -> new CollectionDiff<>());
      return added ? change.added() : change.removed();
    }
  }

  /** Creates the endpoints of a layout without members. */
  private Endpoints(Layout layout) {
    List<Neighbour> fixed = layout.fixedNeighbours();
    this.layout = layout;
    members = List.of();
    localMembers = List.of();
    neighbours =
        new Bag<Neighbour>(one -> one.ip().hashCode(), NEIGHBOURS)
            .changed(new CollectionDiff<>(List.of(), fixed));
    senders = new HashMap<>();
    countSenders(fixed, layout, 1);
    targets = Map.of();
    backends = Map.of();
  }

  private Endpoints(Endpoints before, Layout layout, List<MemberRow> members) {
    this.layout = layout;
    this.members = members;
    Changes changes = new Changes();
    Predicate<MemberRow> affected = _ -> false;
    if (!layout.equals(before.layout)) {
      affected = layout.affectedMembers(before.layout);
      changes.neighbours.removed().addAll(before.layout.fixedNeighbours());
      changes.neighbours.added().addAll(layout.fixedNeighbours());
    }
    CollectionDiff<MemberRow> rows =
        CollectionDiff.between(before.members, members, BY_ID, affected);
    rows.removed().forEach(member -> changes.add(member, before.layout, false));
    rows.added().forEach(member -> changes.add(member, layout, true));
    localMembers =
        changes.touchesLocal
            ? members.stream().filter(member -> layout.machines().isHere(member.node())).toList()
            : before.localMembers;
    neighbours = before.neighbours.changed(changes.neighbours);
    senders = new HashMap<>(before.senders);
    countSenders(changes.neighbours.removed(), before.layout, -1);
    countSenders(changes.neighbours.added(), layout, 1);
    int machine = layout.machines().here().number();
    targets = applyDiffs(before.targets, changes.targets, Comparator.naturalOrder(), machine);
    backends = applyDiffs(before.backends, changes.backends, BACKENDS, machine);
  }

  static Endpoints of(DesiredNetworks desired) {
    Layout layout = new Layout(desired);
    return new Endpoints(new Endpoints(layout), layout, desired.table().members());
  }

  /** Incremental {@link #of}. Only the {@link BackendOrder} of large services may differ. */
  Endpoints next(DesiredNetworks desired) {
    Layout next = layout.matches(desired) ? layout : new Layout(desired);
    return next.machines().here().number() == layout.machines().here().number()
        ? new Endpoints(this, next, desired.table().members())
        : of(desired);
  }

  Layout layout() {
    return layout;
  }

  List<MemberRow> localMembers() {
    return localMembers;
  }

  /** Returns all addresses on other machines. Neighbours with the same IP share a shard. */
  Bag<Neighbour> neighbours() {
    return neighbours;
  }

  /** The addresses that tasks of other machines have given up: nothing reaches them any more. */
  Set<String> releasedSince(Endpoints before) {
    CollectionDiff<MemberRow> rows = CollectionDiff.between(before.members, members, BY_ID);
    Set<String> released = addressesOfTasks(rows.removed());
    released.removeAll(addressesOfTasks(rows.added()));
    released.removeAll(addressesOfTasks(before.localMembers));
    return released;
  }

  private static Set<String> addressesOfTasks(List<MemberRow> members) {
    return members.stream()
        .filter(member -> member.service().isPresent())
        .flatMap(member -> member.addresses().stream())
        .map(MemberRow.Address::ip)
        .collect(Collectors.toCollection(HashSet::new));
  }

  /** For each encrypted network, the tunnel addresses of the machines that are on it. */
  Map<NetworkId, Set<String>> senders() {
    Map<NetworkId, Set<String>> all = new HashMap<>();
    senders
        .keySet()
        .forEach(one -> all.computeIfAbsent(one.network(), _ -> new TreeSet<>()).add(one.via()));
    return all;
  }

  List<String> targets(ServiceId service, NetworkId network) {
    return targets.getOrDefault(new Pool<>(service, network), List.of());
  }

  List<Backend> backends(ServiceId service, HostPort port) {
    return backends.getOrDefault(new Pool<>(service, port), List.of());
  }

  private void countSenders(List<Neighbour> some, Layout of, int step) {
    for (Neighbour one : some) {
      if (of.network(one.network()).orElseThrow().encrypted()) {
        Sender sender = new Sender(one.network(), one.via());
        senders.merge(sender, step, Integer::sum);
        senders.remove(sender, 0);
      }
    }
  }

  private static <K, T> Map<K, List<T>> applyDiffs(
      Map<K, List<T>> current,
      Map<K, CollectionDiff<T>> changes,
      Comparator<T> order,
      int machine) {
    if (changes.isEmpty()) {
      return current;
    }
    Map<K, List<T>> pools = new HashMap<>(current);
    changes.forEach((pool, change) -> {
      List<T> ordered =
          BackendOrder.applyDiff(current.getOrDefault(pool, List.of()), change, order, machine);
      if (ordered.isEmpty()) {
        pools.remove(pool);
      } else {
        pools.put(pool, ordered);
      }
    });
    return pools;
  }
}
