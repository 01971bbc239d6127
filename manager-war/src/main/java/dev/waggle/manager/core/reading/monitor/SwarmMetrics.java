package dev.waggle.manager.core.reading.monitor;

import static dev.waggle.manager.core.reading.monitor.Metric.gauge;

import dev.waggle.manager.core.agents.dispatch.ShownStatus;
import dev.waggle.manager.core.deciders.network.IngressExtensions;
import dev.waggle.manager.core.deciders.restart.Failing;
import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.reading.health.Attempt;
import dev.waggle.manager.core.reading.health.Authors;
import dev.waggle.manager.core.reading.health.Facts;
import dev.waggle.manager.core.reading.health.NetworkUse;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.Survey;
import dev.waggle.manager.core.reading.monitor.Metric.Sample;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Holding;
import dev.waggle.model.id.NetworkId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.net.Ipv4;
import dev.waggle.model.net.Subnet;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeNetwork;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The metrics of the replicated state. Services and networks are judged as the console does. */
final class SwarmMetrics {
  /** Limits the labelled series. Unhealthy services come first, so that alerts can name them. */
  static final int MAX_SERVICES = 200;

  static final int MAX_NETWORKS = 100;

  private SwarmMetrics() {}

  /** Nodes and tasks by state. */
  static List<Metric> counts(ClusterState state, Map<NodeId, ShownStatus> shown) {
    Map<NodeState, Integer> nodes = new EnumMap<>(NodeState.class);
    for (Node node : state.nodes()) {
      ShownStatus instead = shown.get(node.id());
      nodes.merge(instead == null ? node.status().state() : instead.state(), 1, Integer::sum);
    }
    Map<TaskState, Integer> tasks = new EnumMap<>(TaskState.class);
    state.tasks().forEach(task -> tasks.merge(task.status().state(), 1, Integer::sum));
    return List.of(
        gauge(
            "waggle_nodes",
            "Nodes by state.",
            Stream.of(NodeState.values())
                .map(one -> Sample.of("state", one.apiName(), nodes.getOrDefault(one, 0)))
                .toList()),
        gauge(
            "waggle_tasks",
            "Tasks by observed state, including those that are kept as history.",
            Stream.of(TaskState.values())
                .filter(one -> one != TaskState.REMOVE) // never an observed state
                .map(one -> Sample.of("state", one.apiName(), tasks.getOrDefault(one, 0)))
                .toList()));
  }

  /** Services, networks and the last backup. */
  static List<Metric> details(ClusterState state, Map<NodeId, ShownStatus> shown) {
    Survey survey = new Survey(state, new Facts(Optional.empty(), shown, Authors.NONE));
    List<Metric> metrics = new ArrayList<>(services(survey.services()));
    metrics.addAll(networks(survey));
    metrics.add(
        gauge(
            "waggle_backup_last_timestamp_seconds",
            "When the last backup was written; 0 if never.",
            state
                .cluster()
                .map(cluster -> cluster.bookkeeping().lastBackup())
                .map(Instant::getEpochSecond)
                .orElse(0L)));
    state
        .cluster()
        .map(
            cluster ->
                gauge(
                    "waggle_swarm_created_timestamp_seconds",
                    "When the swarm was created.",
                    (double) cluster.createdAt().getEpochSecond()))
        .ifPresent(metrics::add);
    return metrics;
  }

  private record Judged(ServiceHealth service, long lastFailure) {
    static Judged of(ServiceHealth service) {
      return new Judged(
          service,
          service.attempts().stream()
              .map(Attempt::task)
              .filter(Attempt::hasFailed)
              .mapToLong(task -> task.status().timestamp().getEpochSecond())
              .max()
              .orElse(0));
    }

    boolean isAsWanted() {
      return service.health().isAsWanted();
    }

    boolean wasRolledBack() {
      return UpdateFailure.wasRolledBack(service.service());
    }
  }

  private static List<Metric> services(List<ServiceHealth> all) {
    List<Judged> named =
        all.stream()
            .map(Judged::of)
            .sorted(
                Comparator.comparing(Judged::isAsWanted)
                    .thenComparing(one -> !one.wasRolledBack())
                    .thenComparingLong(one -> -one.lastFailure()))
            .limit(MAX_SERVICES)
            .toList();
    List<Judged> lasting =
        named.stream().filter(one -> !one.service().service().spec().isJob()).toList();
    return List.of(
        gauge("waggle_services", "Services and jobs.", all.size()),
        gauge(
            "waggle_services_not_as_wanted",
            "Services that lack tasks, have failed ones, or are changing.",
            (double) all.stream().filter(one -> !one.health().isAsWanted()).count()),
        gauge(
            "waggle_service_as_wanted",
            "1 while the service runs as its spec says.",
            each(named, one -> one.isAsWanted() ? 1 : 0)),
        gauge(
            "waggle_service_repeated_failures",
            "Failures in a row of the slots that keep failing; 0 once their tasks have run for a while.",
            each(named, one -> one.service().failing().map(Failing::failures).orElse(0L))),
        gauge(
            "waggle_service_updating",
            "1 during a rolling update or a rollback.",
            each(named, one -> one.service().isUpdating() ? 1 : 0)),
        gauge(
            "waggle_service_update_paused",
            "1 while an update or a rollback is paused because a task failed.",
            each(named, one -> one.service().isUpdatePaused() ? 1 : 0)),
        gauge(
            "waggle_service_update_rolled_back",
            "1 from the automatic rollback of an update until the service is changed again.",
            each(named, one -> one.wasRolledBack() ? 1 : 0)),
        gauge(
            "waggle_service_replicas_desired",
            "Tasks that the service should have.",
            each(lasting, one -> one.service().wanted())),
        gauge(
            "waggle_service_replicas_running",
            "Slots of the service in which a task runs.",
            each(lasting, one -> one.service().running())),
        gauge(
            "waggle_service_last_failure_timestamp_seconds",
            "When a task of the service last failed; 0 if no failed task is kept.",
            each(named, Judged::lastFailure)));
  }

  private static List<Sample> each(List<Judged> services, ToLongFunction<Judged> value) {
    return services.stream()
        .map(one -> Sample.of("service", one.service().name(), (double) value.applyAsLong(one)))
        .toList();
  }

  private record Room(String network, long size, long free) {
    Room plus(Room other) {
      return new Room(network, size + other.size, free + other.free);
    }
  }

  /** Unused addresses in a node's own range count as free, because they are reclaimed on demand. */
  private static long free(ClusterState state, NetworkUse use) {
    NetworkId id = use.network().id();
    long used = state.holdings().held(Holding.addresses(id)).count();
    if (use.network().spec().isAttachable()) {
      used +=
          state.nodes().stream()
              .flatMap(node -> node.bookkeeping().network().stream())
              .mapToLong(part -> standaloneInSlice(part, id))
              .sum();
    }
    return Math.max(0, use.size() - used);
  }

  private static long standaloneInSlice(NodeNetwork part, NetworkId network) {
    Optional<Subnet> slice = part.shareOf(network);
    return part.reported().guests().stream()
        .flatMap(container -> container.addresses().stream())
        .filter(address -> address.network().equals(network))
        .filter(address -> slice.filter(one -> one.contains(Ipv4.number(address.ip()))).isPresent())
        .count();
  }

  /** Sums the ingress network with its overflow networks, since its first subnet may stay full. */
  private static List<Metric> networks(Survey survey) {
    ClusterState state = survey.state();
    Optional<String> ingress = state.holdings().ingress().map(Network::name);
    Set<String> extended =
        state.holdings().ingressNetworks().map(Network::name).collect(Collectors.toSet());
    Map<String, Room> byName = new TreeMap<>();
    for (NetworkUse use : survey.networks()) {
      if (use.size() > 0) {
        String name = extended.contains(use.name()) ? ingress.orElse(use.name()) : use.name();
        byName.merge(name, new Room(name, use.size(), free(state, use)), Room::plus);
      }
    }
    List<Room> fullest =
        byName.values().stream()
            .sorted(Comparator.comparingDouble(room -> (double) room.free() / room.size()))
            .limit(MAX_NETWORKS)
            .toList();
    return List.of(
        gauge(
            "waggle_network_addresses",
            "Addresses that the overlay network can hand out.",
            fullest.stream()
                .map(room -> Sample.of("network", room.network(), (double) room.size()))
                .toList()),
        gauge(
            "waggle_network_addresses_free",
            "Addresses of the overlay network that are free.",
            fullest.stream()
                .map(room -> Sample.of("network", room.network(), (double) room.free()))
                .toList()),
        gauge(
            "waggle_network_growable",
            "1 if the ingress network grows by itself when it is full.",
            ingress.stream()
                .map(name -> Sample.of("network", name, IngressExtensions.mayGrow(state) ? 1 : 0))
                .toList()));
  }
}
