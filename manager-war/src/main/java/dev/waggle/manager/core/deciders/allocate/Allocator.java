package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.rules.network.IngressExtensions;
import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.Releases;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Allocates subnets, addresses and ports to networks, nodes, services and tasks, in this order.
 * Allocations are read from the state. Only the waiting objects are kept in memory, so a round
 * checks just those and the changed ones. A full check rebuilds that memory.
 */
public final class Allocator implements Decider {
  /** Status message of a task that has its addresses, but no node yet. */
  public static final String ALLOCATED = "pending task scheduling";

  private final Quarantine quarantine;
  private final Leases leases = new Leases();
  private final Map<NetworkId, String> waitingNetworks = new HashMap<>();
  private final Set<NodeId> waitingNodes = new HashSet<>();

  /** For each waiting service, the exhausted number spaces (address or port pools) it needs. */
  private final Map<ServiceId, Set<String>> waitingServices = new HashMap<>();

  private final Map<NodeId, List<String>> hostSubnetsByNode = new HashMap<>();
  private Set<Subnet> hostSubnets = Set.of();
  private Table<NetworkId, Overlay> lastOverlaysOnAllNodes = Table.empty();

  /** Creates an allocator that knows of no recently released addresses. */
  public Allocator() {
    this(new Releases());
  }

  public Allocator(Releases releases) {
    this.quarantine = new Quarantine(releases);
  }

  public static boolean awaitsAllocation(Task task) {
    return FrozenText.AWAITS_ALLOCATION.is(task.status().message());
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    if (draft.isFullCheck()) {
      waitingNetworks.clear();
      waitingNodes.clear();
      waitingServices.clear();
      hostSubnetsByNode.clear();
    }
    Set<String> freedSpaces = quarantine.update(draft, context.clusterMillis());
    List<String> ingress = ingressSpaces(draft.state());
    if (!Collections.disjoint(freedSpaces, ingress)) {
      freedSpaces.addAll(ingress); // a waiting task or service can use any ingress network
    }
    Pools pools = new Pools(draft, quarantine);
    Map<NetworkId, String> reasons = Map.copyOf(waitingNetworks);
    TaskAllocation tasks = new TaskAllocation(draft, context, pools, waitingNetworks);
    allocateNetworks(draft, context, pools, !freedSpaces.isEmpty());
    leases.grant(draft, pools, !freedSpaces.isEmpty());
    allocateReplacements(draft, freedSpaces, tasks, pools);
    allocateNodes(draft, pools, !freedSpaces.isEmpty());
    Set<ServiceId> toCheckFully =
        servicesToCheckFully(draft, freedSpaces, !reasons.equals(waitingNetworks));
    allocateServices(draft, toCheckFully, tasks, pools);
    growIngress(draft, context, ingress);
    leases.recall(draft, waitingServices.values());
  }

  private static List<String> ingressSpaces(ClusterState state) {
    return state.allocations().ingressOverlays().stream()
        .map(overlay -> AllocatedNumber.addresses(overlay.id()))
        .toList();
  }

  /** Extends a full ingress network. The next round allocates the subnet and the addresses. */
  private void growIngress(Draft draft, DecisionContext context, List<String> spaces) {
    ClusterState state = draft.state();
    boolean isFull =
        waitingServices.values().stream()
                .anyMatch(awaited -> !Collections.disjoint(awaited, spaces))
            || waitingNodes.stream()
                .flatMap(id -> state.nodes().get(id).stream())
                .flatMap(node -> node.bookkeeping().network().stream())
                .anyMatch(nodeNet -> state.allocations().ingressShare(nodeNet).isEmpty());
    if (isFull
        && IngressExtensions.mayGrow(state)
        && new SubnetChoice(draft, quarantine, hostSubnets).forExtension().isPresent()) {
      IngressExtensions.grow(draft, context);
    }
  }

  /** Serves replacement tasks first, so that they get the addresses that restarts have freed. */
  private void allocateReplacements(
      Draft draft, Set<String> freedSpaces, TaskAllocation tasks, Pools pools) {
    ServiceAllocation services = new ServiceAllocation(draft, pools);
    new TreeSet<>(servicesToCheckFully(draft, freedSpaces, false))
        .stream()
            .filter(
                id -> draft.state().services().get(id).filter(services::isAllocated).isPresent())
            .flatMap(id -> draft.state().unassignedTasksOf(id).stream())
            .filter(task -> awaitsAllocation(task) && isReplacement(task))
            .toList()
            .forEach(task -> tasks.reconcile(task, Optional.empty()));
  }

  private void allocateNetworks(
      Draft draft, DecisionContext context, Pools pools, boolean anyFreed) {
    SortedSet<NetworkId> toCheck = draft.changedNetworks();
    if (refreshHostSubnets(draft)) {
      draft.state().networks().keys().forEach(toCheck::add);
    } else if (anyFreed || !toCheck.isEmpty()) {
      toCheck.addAll(waitingNetworks.keySet());
    }
    toCheck.forEach(waitingNetworks::remove);
    NetworkAllocation allocation =
        new NetworkAllocation(
            draft, context, pools, new SubnetChoice(draft, quarantine, hostSubnets));
    // Networks with an explicit subnet go first, or it might be given to another network.
    toCheck.stream()
        .flatMap(id -> draft.state().networks().get(id).stream())
        .sorted(
            Comparator.comparing(
                    (Network network) -> NetworkAllocation.requestedPools(network).isEmpty())
                .thenComparing(network -> !network.spec().isIngress()))
        .toList()
        .forEach(network ->
            allocation.reconcile(network).ifPresent(why -> waitingNetworks.put(network.id(), why)));
  }

  /** Updates the set of subnets that the hosts use. Returns whether it may have changed. */
  private boolean refreshHostSubnets(Draft draft) {
    boolean differs = draft.isFullCheck();
    for (NodeId id : draft.changedNodes()) {
      List<String> subnets =
          draft
              .state()
              .nodes()
              .get(id)
              .flatMap(node -> node.bookkeeping().network())
              .map(nodeNet -> nodeNet.reported().used())
              .orElse(List.of());
      differs |= !subnets.equals(hostSubnetsByNode.getOrDefault(id, List.of()));
      if (subnets.isEmpty()) {
        hostSubnetsByNode.remove(id);
      } else {
        hostSubnetsByNode.put(id, subnets);
      }
    }
    if (differs) {
      hostSubnets =
          hostSubnetsByNode.values().stream()
              .flatMap(List::stream)
              .map(Subnet::of)
              .collect(Collectors.toCollection(TreeSet::new));
    }
    return differs;
  }

  private void allocateNodes(Draft draft, Pools pools, boolean anyFreed) {
    SortedSet<NodeId> toCheck = draft.changedNodes();
    if (!lastOverlaysOnAllNodes.equals(draft.state().allocations().overlaysOnAllNodes())) {
      draft.state().nodes().keys().forEach(toCheck::add);
    } else if (anyFreed) {
      toCheck.addAll(waitingNodes);
    }
    lastOverlaysOnAllNodes = draft.state().allocations().overlaysOnAllNodes();
    NodeAllocation allocation = new NodeAllocation(draft, pools);
    for (NodeId id : toCheck) {
      if (draft.state().nodes().get(id).map(allocation::reconcile).orElse(true)) {
        waitingNodes.remove(id);
      } else {
        waitingNodes.add(id);
      }
    }
  }

  private Set<ServiceId> servicesToCheckFully(
      Draft draft, Set<String> freedSpaces, boolean waitReasonsChanged) {
    ClusterState state = draft.state();
    Set<NetworkId> networks = draft.changedNetworks();
    Set<ServiceId> toCheck = new HashSet<>();
    if (draft.isFullCheck() || networks.stream().anyMatch(id -> subnetMayHaveChanged(draft, id))) {
      Stream.concat(state.services().keys(), state.servicesWithTasks()).forEach(toCheck::add);
    }
    networks.stream()
        .flatMap(state.allocations()::tasksOn)
        .forEach(id -> state.tasks().get(id).flatMap(Task::serviceId).ifPresent(toCheck::add));
    // A removed node or standalone container frees addresses that tasks can use, but these are
    // recorded in other number spaces than the tasks wait for. So retry every service.
    boolean retryAll =
        waitReasonsChanged
            || !networks.isEmpty()
            || (!freedSpaces.isEmpty() && !draft.changedNodes().isEmpty());
    waitingServices.forEach((id, spaces) -> {
      if (retryAll
          || !Collections.disjoint(spaces, freedSpaces)
          || state.services().get(id).map(draft::hasChanged).orElse(true)) {
        toCheck.add(id);
      }
    });
    return toCheck;
  }

  private static boolean subnetMayHaveChanged(Draft draft, NetworkId id) {
    return draft.base().networks().get(id).flatMap(Network::ipamOptions).isPresent()
        && draft.state().networks().get(id).filter(draft::hasChanged).isPresent();
  }

  private void allocateServices(
      Draft draft, Set<ServiceId> toCheckFully, TaskAllocation tasks, Pools pools) {
    toCheckFully.forEach(waitingServices::remove);
    SortedSet<ServiceId> toCheck = draft.dirtyServices();
    toCheck.addAll(toCheckFully);
    ServiceAllocation services = new ServiceAllocation(draft, pools);
    Map<ServiceId, Shortage> shortages = new HashMap<>();
    Set<ServiceId> checkAllTasksOf = new HashSet<>(toCheckFully);
    for (Service service :
        toCheck.stream().flatMap(id -> draft.state().services().get(id).stream()).toList()) {
      for (Shortage shortage : services.reconcile(service)) {
        shortages.putIfAbsent(service.id(), shortage);
        if (recordShortage(service.id(), shortage)) {
          checkAllTasksOf.add(service.id());
        }
      }
      tasks
          .missingNetwork(service.spec().taskNetworks(), service.spec().endpointSpec())
          .ifPresent(shortage -> recordShortage(service.id(), shortage));
    }

    for (Task task : tasksToCheck(draft, checkAllTasksOf)) {
      tasks
          .reconcile(task, task.serviceId().map(shortages::get))
          .ifPresent(shortage -> task.serviceId().ifPresent(id -> recordShortage(id, shortage)));
    }
  }

  private static boolean isReplacement(Task task) {
    return task.bookkeeping().awaits().isPresent()
        || task.bookkeeping().startAtMillis().isPresent()
        || task.bookkeeping().monitorPeriod().isPresent();
  }

  /** Records the service's shortage. Returns false if it was already recorded. */
  private boolean recordShortage(ServiceId service, Shortage shortage) {
    return waitingServices.computeIfAbsent(service, _ -> new HashSet<>()).add(shortage.space());
  }

  /**
   * Returns the tasks to check, oldest first. Replacements precede all others, so that a freed
   * address stays in its slot.
   */
  private static List<Task> tasksToCheck(Draft draft, Set<ServiceId> services) {
    ClusterState state = draft.state();
    Set<TaskId> toCheck = draft.changedTasks();
    Map<NodeId, Boolean> down = new HashMap<>();
    Predicate<NodeId> isDown =
        node -> down.computeIfAbsent(node, id -> TaskAllocation.isDown(state, id));
    Predicate<Task> needsCheck =
        task ->
            task.state().isBefore(TaskState.ASSIGNED)
                || (task.networksAttachments().isPresent()
                    && (task.state().isTerminal() || task.nodeId().filter(isDown).isPresent()));
    services.stream()
        .flatMap(id -> state.tasksOf(id).stream())
        .filter(needsCheck)
        .forEach(task -> toCheck.add(task.id()));
    draft.changedNodes().stream()
        .flatMap(node -> state.tasksOn(node).stream())
        .filter(task ->
            task.networksAttachments().isPresent()
                && task.desiredState().isAfter(TaskState.COMPLETE))
        .forEach(task -> toCheck.add(task.id()));
    return toCheck.stream()
        .flatMap(id -> state.tasks().get(id).stream())
        .filter(needsCheck)
        .sorted(
            Comparator.comparing((Task task) -> !isReplacement(task))
                .thenComparingLong(task -> task.bookkeeping().createdAtMillis())
                .thenComparingLong(Task::slot)
                .thenComparing(Task::id))
        .toList();
  }
}
