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
 * Gives networks, nodes, services and tasks what they need to be reached, in this order. Who holds
 * what is read from the state. It remembers only who waits, so that a round checks what has changed
 * and those who may now get what they lacked; a check of everything finds them again.
 */
public final class Allocator implements Decider {
  /** Message of a task whose addresses are decided and whose node is not. */
  public static final String ALLOCATED = "pending task scheduling";

  /**
   * Message of a task that lacks something. The state says so by this text alone: it never changes.
   */
  static final String WAITING = "pending network allocation";

  private final Quarantine quarantine;
  private final Leases leases = new Leases();
  private final Map<NetworkId, String> unsettledNetworks = new HashMap<>();
  private final Set<NodeId> unsettledNodes = new HashSet<>();

  /** The spaces that a service or its tasks wait for. */
  private final Map<ServiceId, Set<String>> unsettledServices = new HashMap<>();

  private final Map<NodeId, List<String>> usedByNode = new HashMap<>();
  private Set<Subnet> used = Set.of();
  private Table<NetworkId, Overlay> everywhere = Table.empty();

  /** One that knows no more than the state. */
  public Allocator() {
    this(new Releases());
  }

  public Allocator(Releases releases) {
    this.quarantine = new Quarantine(releases);
  }

  /** Whether the task must not get a node yet. */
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
      freed.addAll(ingress); // who waits for one of them takes any
    }
    Pools pools = new Pools(draft, quarantine);
    Map<NetworkId, String> reasons = Map.copyOf(unsettledNetworks);
    TaskAllocation tasks = new TaskAllocation(draft, context, pools, unsettledNetworks);
    if (Features.isEnabled(draft.state(), Feature.OVERLAY_NETWORKS)) {
      networks(draft, context, pools, !freed.isEmpty());
      leases.grant(draft, pools, !freed.isEmpty());
      successors(draft, freed, tasks, pools);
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

  /** The next round gives the extension its subnet, and those who wait their addresses. */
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

  /** Neither a node nor a service that waits may take the address that a restart has just freed. */
  private void successors(Draft draft, Set<String> freed, TaskAllocation tasks, Pools pools) {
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
    // Those that name a subnet come first, or it might be chosen for another.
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

  /** Returns whether the hosts may use other subnets than before. */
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

  /** The services of which all tasks must be checked. */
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
    // A node that goes, or loses a guest, frees addresses in other spaces than that of tasks.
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
        if (waits(service.id(), shortage)) {
          withTasks.add(service.id());
        }
      }
      tasks
          .missing(service.spec().networksInForce(), service.spec().endpointSpec())
          .ifPresent(shortage -> waits(service.id(), shortage));
    }

    for (Task task : dueTasks(draft, withTasks)) {
      tasks
          .settle(task, task.serviceId().map(shortages::get))
          .ifPresent(shortage -> task.serviceId().ifPresent(id -> waits(id, shortage)));
    }
  }

  private static boolean isSuccessor(Task task) {
    return task.bookkeeping().awaits().isPresent()
        || task.bookkeeping().startAtMillis().isPresent()
        || task.bookkeeping().trial().isPresent();
  }

  /** Returns whether that is news. */
  private boolean waits(ServiceId service, Shortage shortage) {
    return unsettledServices.computeIfAbsent(service, id -> new HashSet<>()).add(shortage.space());
  }

  /**
   * Successors first: what a task frees is for its own slot. Then the one that has waited longest.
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
