package dev.waggle.manager.core.agents.nettable;

import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.NumberRuns;
import dev.waggle.manager.core.state.Releases;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.NetworkAttachment;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.task.TaskState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes what a lagging node's network table may contain, and which changes its tasks miss.
 * Hundreds of nodes can fall behind together, so results are cached per network, for one state.
 */
final class LastTables {
  private static final int MAX_NAMES = 3;

  private final ClusterState state;
  private final Releases releases;
  private final Map<String, NumberRuns> allocated = new HashMap<>();
  private final Map<NetworkId, List<RunningTasks>> running = new HashMap<>();

  /** The running tasks of one service on one network. */
  private record RunningTasks(ServiceId service, long newestMillis, NumberRuns addresses) {}

  LastTables(ClusterState state, Releases releases) {
    this.state = state;
    this.releases = releases;
  }

  /**
   * Collects the addresses and VXLAN ids that the node may still route: those in use on its
   * networks, those freed since {@code ackedIndex}, and those already reserved for it.
   *
   * @param ackedIndex the index up to which the node has confirmed all changes
   */
  Impairment.LastTable suspend(Node node, long ackedIndex, long sinceMillis) {
    Map<String, NumberRuns> numbers = new TreeMap<>();
    BiConsumer<String, NumberRuns> add =
        (space, runs) -> numbers.merge(space, runs, NumberRuns::union);
    for (NetworkId network : networks(node)) {
      add.accept(AllocatedNumber.addresses(network), allocated(AllocatedNumber.addresses(network)));
      add.accept(
          AllocatedNumber.addresses(network), allocated(AllocatedNumber.standalone(network)));
    }
    add.accept(AllocatedNumber.VNIS, allocated(AllocatedNumber.VNIS));
    // Include all networks: the node's last task on a network may have ended since.
    releases
        .freedAfter(ackedIndex)
        .collect(Collectors.groupingBy(AllocatedNumber::space))
        .forEach((space, all) ->
            add.accept(space, NumberRuns.of(all.stream().mapToLong(AllocatedNumber::number))));
    Optional<Impairment.LastTable> before = Impairment.of(node).lastTable();
    before
        .map(Impairment.LastTable::numbers)
        .orElse(Map.of())
        .forEach((space, runs) -> add.accept(space, NumberRuns.parse(runs)));
    Map<String, String> texts = new TreeMap<>();
    numbers.forEach((space, runs) -> texts.put(space, runs.text()));
    return new Impairment.LastTable(
        before.map(Impairment.LastTable::index).orElse(state.appliedIndex()),
        before.map(Impairment.LastTable::sinceMillis).orElse(sinceMillis),
        true,
        texts);
  }

  private NumberRuns allocated(String space) {
    return allocated.computeIfAbsent(
        space, _ -> NumberRuns.of(state.allocations().held(space).mapToLong(number -> number)));
  }

  /** Returns the networks on which the node may send or receive traffic. */
  private Set<NetworkId> networks(Node node) {
    Set<NetworkId> all = new HashSet<>(state.allocations().overlaysOnAllNodes().keys().toList());
    state.tasksOn(node.id()).stream()
        .flatMap(task -> task.attachmentsOrEmpty().stream())
        .forEach(link -> all.add(link.network().id()));
    return all;
  }

  /** What the node's running tasks cannot reach; empty while their networks are unchanged. */
  Optional<String> missedChange(Node node, Impairment.LastTable last) {
    return state.tasksOn(node.id()).stream()
        .filter(LastTables::isRunning)
        .flatMap(task -> task.attachmentsOrEmpty().stream())
        .filter(link -> !link.addresses().isEmpty() && !link.network().spec().isIngress())
        .map(NetworkAttachment::network)
        .distinct()
        .flatMap(network -> missedChange(network, last).stream())
        .findFirst();
  }

  private Optional<String> missedChange(Network network, Impairment.LastTable last) {
    String space = AllocatedNumber.addresses(network.id());
    NumberRuns reserved = NumberRuns.parse(last.numbers().getOrDefault(space, ""));
    Stream<ServiceId> started =
        running.computeIfAbsent(network.id(), this::runningOn).stream()
            .filter(tasks ->
                tasks.newestMillis() > last.sinceMillis()
                    || !reserved.containsAll(tasks.addresses()))
            .map(RunningTasks::service);
    Stream<ServiceId> ended =
        releases
            .freedAfter(last.index())
            .filter(allocated ->
                allocated.space().equals(space) && reserved.contains(allocated.number()))
            .flatMap(allocated -> releases.ownerOf(allocated).stream());
    List<String> names =
        Stream.concat(started, ended)
            .distinct()
            .flatMap(id -> state.services().get(id).stream())
            .map(Service::name)
            .sorted()
            .toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "its tasks may not reach "
                + names.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (names.size() > MAX_NAMES ? " and others" : "")
                + ", because network "
                + network.name()
                + " has changed without it");
  }

  private List<RunningTasks> runningOn(NetworkId network) {
    return state
        .allocations()
        .tasksOn(network)
        .flatMap(id -> state.tasks().get(id).stream())
        .filter(task -> isRunning(task) && task.serviceId().isPresent())
        .collect(Collectors.groupingBy(task -> task.serviceId().orElseThrow()))
        .entrySet()
        .stream()
        .map(service -> running(service.getKey(), service.getValue(), network))
        .toList();
  }

  private static RunningTasks running(ServiceId service, List<Task> tasks, NetworkId network) {
    return new RunningTasks(
        service,
        tasks.stream().mapToLong(task -> task.bookkeeping().createdAtMillis()).max().orElseThrow(),
        NumberRuns.of(
            tasks.stream()
                .flatMap(task -> task.attachmentsOrEmpty().stream())
                .filter(link -> link.network().id().equals(network))
                .flatMap(link -> link.addresses().stream())
                .mapToLong(cidr -> Ipv4.number(Ipv4.withoutLength(cidr)))));
  }

  private static boolean isRunning(Task task) {
    return task.state() == TaskState.RUNNING && !task.desiredState().isAfter(TaskState.COMPLETE);
  }
}
