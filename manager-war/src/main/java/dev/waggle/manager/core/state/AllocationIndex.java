package dev.waggle.manager.core.state;

import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.StoredObject;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeNetwork;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/** An immutable index of all allocated network resources. Derived with each change, not stored. */
public final class AllocationIndex {
  static final AllocationIndex NONE =
      new AllocationIndex(Table.empty(), Index.empty(), Table.empty(), Table.empty());

  /** The number of holders, by space and number. */
  private final Table<String, TreePMap<Long, Integer>> counts;

  private final Index<NetworkId, TaskId> tasks;
  private final Table<NetworkId, Network> ingress;
  private final Table<NetworkId, Overlay> overlaysOnAllNodes;

  private AllocationIndex(
      Table<String, TreePMap<Long, Integer>> counts,
      Index<NetworkId, TaskId> tasks,
      Table<NetworkId, Network> ingress,
      Table<NetworkId, Overlay> overlaysOnAllNodes) {
    this.counts = counts;
    this.tasks = tasks;
    this.ingress = ingress;
    this.overlaysOnAllNodes = overlaysOnAllNodes;
  }

  AllocationIndex updated(
      StoredObject object, Optional<StoredObject> before, Optional<StoredObject> after) {
    if (AllocatedNumber.isUnchanged(before, after)) {
      return this;
    }
    Table<String, TreePMap<Long, Integer>> next = adjust(adjust(counts, before, -1), after, 1);
    if (object instanceof Network network) {
      Optional<Network> current = after.map(Network.class::cast);
      return new AllocationIndex(
          next,
          tasks,
          ingress.changed(network.id(), current.filter(n -> n.spec().isIngress())),
          overlaysOnAllNodes.changed(
              network.id(),
              current
                  .filter(n -> n.spec().isIngress() || n.spec().isAttachable())
                  .flatMap(Overlay::of)));
    }
    return new AllocationIndex(
        next,
        object instanceof Task task
            ? tasks.movedAll(task.id(), networks(before), networks(after))
            : tasks,
        ingress,
        overlaysOnAllNodes);
  }

  private static Table<String, TreePMap<Long, Integer>> adjust(
      Table<String, TreePMap<Long, Integer>> counts, Optional<StoredObject> holder, int delta) {
    Table<String, TreePMap<Long, Integer>> next = counts;
    for (AllocatedNumber held : holder.map(AllocatedNumber::of).orElse(List.of())) {
      TreePMap<Long, Integer> space = next.get(held.space()).orElseGet(TreePMap::empty);
      int count = space.getOrDefault(held.number(), 0) + delta;
      space = count == 0 ? space.minus(held.number()) : space.plus(held.number(), count);
      next = space.isEmpty() ? next.without(held.space()) : next.with(held.space(), space);
    }
    return next;
  }

  private static Set<NetworkId> networks(Optional<StoredObject> task) {
    return task.stream()
        .flatMap(one -> ((Task) one).attachmentsOrEmpty().stream())
        .filter(attachment -> !attachment.addresses().isEmpty())
        .map(attachment -> attachment.network().id())
        .collect(Collectors.toSet());
  }

  public boolean isHeld(String space, long number) {
    return counts.get(space).filter(held -> held.containsKey(number)).isPresent();
  }

  /** The numbers that are held in the space, in their order. */
  public Stream<Long> held(String space) {
    return counts.get(space).stream().flatMap(held -> held.keySet().stream());
  }

  /** How many numbers are held in the space. */
  public int count(String space) {
    return counts.get(space).map(TreePMap::size).orElse(0);
  }

  /** Returns whether the number has more than one holder. */
  public boolean isShared(String space, long number) {
    return counts.get(space).filter(held -> held.getOrDefault(number, 0) > 1).isPresent();
  }

  /** Returns whether a standalone container also uses this address. */
  public boolean isHeldByStandalone(AllocatedNumber held) {
    return isHeld(held.space() + AllocatedNumber.STANDALONE_SUFFIX, held.number());
  }

  /** The highest number that is held in the space, up to {@code max}. */
  public Optional<Long> highest(String space, long max) {
    return counts.get(space).map(held -> held.floorKey(max));
  }

  /** Returns the highest allocated subnet that overlaps this one, even of a removed network. */
  public Optional<Subnet> overlapping(Subnet subnet) {
    return highest(
            AllocatedNumber.SUBNETS, AllocatedNumber.subnet(new Subnet(subnet.last(), 32)).number())
        .map(AllocatedNumber::subnetOf)
        .filter(subnet::overlaps);
  }

  /** The tasks that have an address on the network, in the order of their ids. */
  public Stream<TaskId> tasksOn(NetworkId network) {
    return tasks.get(network);
  }

  /** Whether any task has an address. */
  public boolean hasTasks() {
    return tasks.keys().findAny().isPresent();
  }

  /** Returns the primary ingress network, even if it has no subnet yet. */
  public Optional<Network> ingress() {
    return ingressNetworks().findFirst();
  }

  /** Returns the primary ingress network, then its extensions, oldest first. */
  public Stream<Network> ingressNetworks() {
    return ingress.stream()
        .sorted(Comparator.comparing(Overlay::isExtension).thenComparing(Network::createdAt));
  }

  /** Returns the ingress networks that have a subnet. */
  public List<Overlay> ingressOverlays() {
    return ingressNetworks()
        .flatMap(network -> overlaysOnAllNodes.get(network.id()).stream())
        .toList();
  }

  /** Returns the node's address on an ingress network. */
  public Optional<Subnet> ingressShare(NodeNetwork nodeNet) {
    return ingressOverlays().stream()
        .flatMap(one -> nodeNet.shareOf(one.id()).filter(one.subnet()::overlaps).stream())
        .findFirst();
  }

  /** The networks that every node has: ingress and the attachable ones. */
  public Table<NetworkId, Overlay> overlaysOnAllNodes() {
    return overlaysOnAllNodes;
  }
}
