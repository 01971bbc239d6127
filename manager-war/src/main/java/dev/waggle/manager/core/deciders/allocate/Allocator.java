package dev.waggle.manager.core.deciders.allocate;

import dev.waggle.manager.core.deciders.network.IngressExtensions;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Holding;
import dev.waggle.manager.core.state.Overlay;
import dev.waggle.manager.core.state.Releases;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Features;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Feature;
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

  /**
   * Status message of a task that waits for allocation. It is the only stored marker of that
   * condition, so the text must never change.
   */
  static final String WAITING = "pending network allocation";

  private final Quarantine quarantine;
  private final Leases leases = new Leases();
  private final Map<NetworkId, String> unsettledNetworks = new HashMap<>();
  private final Set<NodeId> unsettledNodes = new HashSet<>();

  /** For each waiting service, the exhausted number spaces (address or port pools) it needs. */
  private final Map<ServiceId, Set<String>> unsettledServices = new HashMap<>();

  private final Map<NodeId, List<String>> usedByNode = new HashMap<>();
  private Set<Subnet> used = Set.of();
  private Table<NetworkId, Overlay> everywhere = Table.empty();

  /** Creates an allocator that knows of no recently released addresses. */
  public Allocator() {
    this(new Releases());
  }

  public Allocator(Releases releases) {
    this.quarantine = new Quarantine(releases);
  }

  public static boolean holdsBack(Task task) {
    return WAITING.equals(task.status().message().orElse(""));
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    if (draft.isAboutEverything()) {
      unsettledNetworks.clear();
      unsettledNodes.clear();
      unsettledServices.clear();
      usedByNode.clear();
    }
    Set<String> freed = quarantine.update(draft, context.clusterMillis());
    List<String> ingress = ingressSpaces(draft.state());
    if (!Collections.disjoint(freed, ingress)) {
      freed.addAll(ingress); // a waiting task or service can use any ingress network
    }
    Pools pools = new Pools(draft, quarantine);
    Map<NetworkId, String> reasons = Map.copyOf(unsettledNetworks);
    TaskAllocation tasks = new TaskAllocation(draft, context, pools, unsettledNetworks);
    if (Features.isEnabled(draft.state(), Feature.OVERLAY_NETWORKS)) {
      networks(draft, context, pools, !freed.isEmpty());
      leases.grant(draft, pools, !freed.isEmpty());
      allocateReplacements(draft, freed, tasks, pools);
      nodes(draft, pools, !freed.isEmpty());
    }
    Set<ServiceId> whole = due(draft, freed, !reasons.equals(unsettledNetworks));
    services(draft, whole, tasks, pools);
    growIngress(draft, context, ingress);
    leases.recall(draft, context, unsettledServices.values());
  }

  private static List<String> ingressSpaces(ClusterState state) {
    return state.holdings().ingressOverlays().stream()
        .map(overlay -> Holding.addresses(overlay.id()))
        .toList();
  }

  /** Extends a full ingress network. The next round allocates the subnet and the addresses. */
  private void growIngress(Draft draft, DecisionContext context, List<String> spaces) {
    ClusterState state = draft.state();
    boolean isFull =
        unsettledServices.values().stream().anyMatch(some -> !Collections.disjoint(some, spaces))
            || unsettledNodes.stream()
                .flatMap(id -> state.nodes().get(id).stream())
                .flatMap(node -> node.bookkeeping().network().stream())
                .anyMatch(part -> state.holdings().ingressShare(part).isEmpty());
    if (isFull
        && IngressExtensions.mayGrow(state)
        && new SubnetChoice(draft, quarantine, used).forExtension().isPresent()) {
      IngressExtensions.grow(draft, context);
    }
  }

  /** Serves replacement tasks first, so that they get the addresses that restarts have freed. */
  private void allocateReplacements(
      Draft draft, Set<String> freed, TaskAllocation tasks, Pools pools) {
    ServiceAllocation services = new ServiceAllocation(draft, pools);
    new TreeSet<>(due(draft, freed, false))
        .stream()
            .filter(id -> draft.state().services().get(id).filter(services::isSettled).isPresent())
            .flatMap(id -> draft.state().unassignedTasksOf(id).stream())
            .filter(task -> holdsBack(task) && isSuccessor(task))
            .toList()
            .forEach(task -> tasks.settle(task, Optional.empty()));
  }

  private void networks(Draft draft, DecisionContext context, Pools pools, boolean hasFreed) {
    SortedSet<NetworkId> due = draft.changedNetworks();
    if (checkHosts(draft)) {
      draft.state().networks().keys().forEach(due::add);
    } else if (hasFreed || !due.isEmpty()) {
      due.addAll(unsettledNetworks.keySet());
    }
    due.forEach(unsettledNetworks::remove);
    NetworkAllocation allocation =
        new NetworkAllocation(draft, context, pools, new SubnetChoice(draft, quarantine, used));
    // Networks with an explicit subnet go first, or it might be given to another network.
    due.stream()
        .flatMap(id -> draft.state().networks().get(id).stream())
        .sorted(
            Comparator.comparing((Network network) -> NetworkAllocation.asked(network).isEmpty())
                .thenComparing(network -> !network.spec().isIngress()))
        .toList()
        .forEach(
            network ->
                allocation
                    .settle(network)
                    .ifPresent(why -> unsettledNetworks.put(network.id(), why)));
  }

  /** Updates the set of subnets that the hosts use. Returns whether it may have changed. */
  private boolean checkHosts(Draft draft) {
    boolean differs = draft.isAboutEverything();
    for (NodeId id : draft.changedNodes()) {
      List<String> now =
          draft
              .state()
              .nodes()
              .get(id)
              .flatMap(node -> node.bookkeeping().network())
              .map(part -> part.reported().used())
              .orElse(List.of());
      differs |= !now.equals(usedByNode.getOrDefault(id, List.of()));
      if (now.isEmpty()) {
        usedByNode.remove(id);
      } else {
        usedByNode.put(id, now);
      }
    }
    if (differs) {
      used =
          usedByNode.values().stream()
              .flatMap(List::stream)
              .map(Subnet::of)
              .collect(Collectors.toCollection(TreeSet::new));
    }
    return differs;
  }

  private void nodes(Draft draft, Pools pools, boolean hasFreed) {
    SortedSet<NodeId> due = draft.changedNodes();
    if (!everywhere.equals(draft.state().holdings().everywhere())) {
      draft.state().nodes().keys().forEach(due::add);
    } else if (hasFreed) {
      due.addAll(unsettledNodes);
    }
    everywhere = draft.state().holdings().everywhere();
    NodeAllocation allocation = new NodeAllocation(draft, pools);
    for (NodeId id : due) {
      if (draft.state().nodes().get(id).map(allocation::settle).orElse(true)) {
        unsettledNodes.remove(id);
      } else {
        unsettledNodes.add(id);
      }
    }
  }

  private Set<ServiceId> due(Draft draft, Set<String> freed, boolean hasOtherReasons) {
    ClusterState state = draft.state();
    Set<NetworkId> networks = draft.changedNetworks();
    Set<ServiceId> due = new HashSet<>();
    if (draft.isAboutEverything() || networks.stream().anyMatch(id -> hasMoved(draft, id))) {
      Stream.concat(state.services().keys(), state.servicesWithTasks()).forEach(due::add);
    }
    networks.stream()
        .flatMap(state.holdings()::tasksOn)
        .forEach(id -> state.tasks().get(id).flatMap(Task::serviceId).ifPresent(due::add));
    // A removed node or standalone container frees addresses that tasks can use, but these are
    // recorded in other number spaces than the tasks wait for. So retry every service.
    boolean anyMayHelp =
        hasOtherReasons
            || !networks.isEmpty()
            || (!freed.isEmpty() && !draft.changedNodes().isEmpty());
    unsettledServices.forEach(
        (id, spaces) -> {
          if (anyMayHelp
              || !Collections.disjoint(spaces, freed)
              || state.services().get(id).map(draft::changes).orElse(true)) {
            due.add(id);
          }
        });
    return due;
  }

  private static boolean hasMoved(Draft draft, NetworkId id) {
    return draft.base().networks().get(id).flatMap(Network::ipamOptions).isPresent()
        && draft.state().networks().get(id).filter(draft::changes).isPresent();
  }

  private void services(Draft draft, Set<ServiceId> whole, TaskAllocation tasks, Pools pools) {
    whole.forEach(unsettledServices::remove);
    SortedSet<ServiceId> due = draft.dirtyServices();
    due.addAll(whole);
    ServiceAllocation services = new ServiceAllocation(draft, pools);
    Map<ServiceId, Shortage> shortages = new HashMap<>();
    Set<ServiceId> withTasks = new HashSet<>(whole);
    for (Service service :
        due.stream().flatMap(id -> draft.state().services().get(id).stream()).toList()) {
      for (Shortage shortage : services.settle(service)) {
        shortages.putIfAbsent(service.id(), shortage);
        if (recordShortage(service.id(), shortage)) {
          withTasks.add(service.id());
        }
      }
      tasks
          .missing(service.spec().networksInForce(), service.spec().endpointSpec())
          .ifPresent(shortage -> recordShortage(service.id(), shortage));
    }

    for (Task task : dueTasks(draft, withTasks)) {
      tasks
          .settle(task, task.serviceId().map(shortages::get))
          .ifPresent(shortage -> task.serviceId().ifPresent(id -> recordShortage(id, shortage)));
    }
  }

  private static boolean isSuccessor(Task task) {
    return task.bookkeeping().awaits().isPresent()
        || task.bookkeeping().startAtMillis().isPresent()
        || task.bookkeeping().trial().isPresent();
  }

  /** Records the service's shortage. Returns false if it was already recorded. */
  private boolean recordShortage(ServiceId service, Shortage shortage) {
    return unsettledServices.computeIfAbsent(service, id -> new HashSet<>()).add(shortage.space());
  }

  /**
   * Returns the tasks to check, oldest first. Replacements precede all others, so that a freed
   * address stays in its slot.
   */
  private static List<Task> dueTasks(Draft draft, Set<ServiceId> services) {
    ClusterState state = draft.state();
    Set<TaskId> due = draft.changedTasks();
    Map<NodeId, Boolean> down = new HashMap<>();
    Predicate<NodeId> isDown =
        node -> down.computeIfAbsent(node, id -> TaskAllocation.isDown(state, id));
    Predicate<Task> mayDiffer =
        task ->
            task.state().isBefore(TaskState.ASSIGNED)
                || (task.networksAttachments().isPresent()
                    && (task.state().isTerminal() || task.nodeId().filter(isDown).isPresent()));
    services.stream()
        .flatMap(id -> state.tasksOf(id).stream())
        .filter(mayDiffer)
        .forEach(task -> due.add(task.id()));
    draft.changedNodes().stream()
        .flatMap(node -> state.tasksOn(node).stream())
        .filter(
            task ->
                task.networksAttachments().isPresent()
                    && task.desiredState().isAfter(TaskState.COMPLETE))
        .forEach(task -> due.add(task.id()));
    return due.stream()
        .flatMap(id -> state.tasks().get(id).stream())
        .filter(mayDiffer)
        .sorted(
            Comparator.comparing((Task task) -> !isSuccessor(task))
                .thenComparingLong(task -> task.bookkeeping().createdAtMillis())
                .thenComparingLong(Task::slot)
                .thenComparing(Task::id))
        .toList();
  }
}
