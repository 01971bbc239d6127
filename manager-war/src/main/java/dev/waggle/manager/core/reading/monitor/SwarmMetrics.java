package dev.waggle.manager.core.reading.monitor;

import static dev.waggle.manager.core.reading.monitor.Metric.gauge;

import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.deciders.restart.Failing;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.reading.data.DataLoss;
import dev.waggle.manager.core.reading.health.Authors;
import dev.waggle.manager.core.reading.health.NetworkUse;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.reading.monitor.Metric.Sample;
import dev.waggle.manager.core.rules.diagnosis.Attempt;
import dev.waggle.manager.core.rules.network.IngressExtensions;
import dev.waggle.manager.core.state.AllocatedNumber;
import dev.waggle.manager.core.state.ClusterState;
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
  private static final int MAX_LOSSES = 100;

  private SwarmMetrics() {}

  /** Nodes and tasks by state. */
  static List<Metric> counts(ClusterState state, Map<NodeId, LiveStatus> statuses) {
    Map<NodeState, Integer> nodes = new EnumMap<>(NodeState.class);
    for (Node node : state.nodes()) {
      LiveStatus live = statuses.get(node.id());
      nodes.merge(live == null ? node.status().state() : live.state(), 1, Integer::sum);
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
  static List<Metric> details(ClusterState state, Map<NodeId, LiveStatus> statuses) {
    SwarmHealth swarmHealth =
        new SwarmHealth(state, new RuntimeFacts(Optional.empty(), statuses, Authors.NONE));
    // A one-off job reports to its user, and must raise no alert.
    List<Metric> metrics =
        new ArrayList<>(
            services(
                swarmHealth.services().stream().filter(one -> !one.service().isOneOff()).toList()));
    metrics.addAll(CronMetrics.of(state));
    metrics.addAll(networks(swarmHealth));
    List<DataLoss> losses = DataLoss.all(state);
    metrics.add(
        gauge(
            "waggle_data_started_empty",
            "1 for data that started empty after docker node rm --force, until that is accepted.",
            samples(losses, false)));
    metrics.add(
        gauge(
            "waggle_data_turned_up",
            "1 for data whose old copy has turned up after docker node rm --force, or whose newer copy after a restore.",
            samples(losses, true)));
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
        .map(cluster ->
            gauge(
                "waggle_swarm_created_timestamp_seconds",
                "When the swarm was created.",
                (double) cluster.createdAt().getEpochSecond()))
        .ifPresent(metrics::add);
    return metrics;
  }

  private static List<Sample> samples(List<DataLoss> losses, boolean turnedUp) {
    return losses.stream()
        .filter(loss -> loss.hasTurnedUp() == turnedUp)
        .map(loss -> Sample.of("data", loss.data().source(), 1))
        .distinct()
        .limit(MAX_LOSSES)
        .toList();
  }

  private record ServiceStat(ServiceHealth service, long lastFailure) {
    static ServiceStat of(ServiceHealth service) {
      return new ServiceStat(
          service,
          service.replicas().attempts().stream()
              .map(Attempt::task)
              .filter(task -> Attempt.hasFailed(task) && !RestartRule.wasStoppedFromOutside(task))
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
    List<ServiceStat> labelled =
        all.stream()
            .filter(one -> !one.isStopped()) // only its silence is an alert: see CronMetrics
            .map(ServiceStat::of)
            .sorted(
                Comparator.comparing(ServiceStat::isAsWanted)
                    .thenComparing(one -> !one.wasRolledBack())
                    .thenComparingLong(one -> -one.lastFailure()))
            .limit(MAX_SERVICES)
            .toList();
    List<ServiceStat> jobs =
        labelled.stream().filter(one -> one.service().service().spec().isJob()).toList();
    List<ServiceStat> nonJobs =
        labelled.stream().filter(one -> !one.service().service().spec().isJob()).toList();
    return List.of(
        gauge("waggle_services", "Services and jobs.", all.size()),
        gauge(
            "waggle_services_not_as_wanted",
            "Services that lack tasks, have failed ones, or are changing.",
            (double) all.stream().filter(one -> !one.health().isAsWanted()).count()),
        gauge(
            "waggle_service_as_wanted",
            "1 while the service runs as its spec says.",
            samples(labelled, one -> one.isAsWanted() ? 1 : 0)),
        gauge(
            "waggle_service_repeated_failures",
            "Failures in a row of the slots that keep failing; 0 once their tasks have run for a while.",
            samples(
                labelled,
                one -> one.service().replicas().failing().map(Failing::failures).orElse(0L))),
        gauge(
            "waggle_service_updating",
            "1 during a rolling update or a rollback.",
            samples(labelled, one -> one.service().diagnosis().isUpdating() ? 1 : 0)),
        gauge(
            "waggle_service_update_paused",
            "1 while an update or a rollback is paused because a task failed.",
            samples(labelled, one -> one.service().diagnosis().isUpdatePaused() ? 1 : 0)),
        gauge(
            "waggle_service_update_rolled_back",
            "1 from the automatic rollback of an update until the service is changed again.",
            samples(labelled, one -> one.wasRolledBack() ? 1 : 0)),
        gauge(
            "waggle_job_unsuccessful_runs",
            "Runs in a row that failed, or were skipped, missed or replaced; 0 once a run completes.",
            samples(jobs, one -> one.service().diagnosis().unsuccessfulRuns())),
        gauge(
            "waggle_job_running_since_timestamp_seconds",
            "When the oldest running task of the job started; 0 if none runs.",
            samples(
                jobs,
                one ->
                    one.service()
                        .replicas()
                        .runningSince()
                        .map(Instant::getEpochSecond)
                        .orElse(0L))),
        gauge(
            "waggle_service_replicas_desired",
            "Tasks that the service should have.",
            samples(nonJobs, one -> one.service().replicas().wanted())),
        gauge(
            "waggle_service_replicas_running",
            "Slots of the service in which a task runs, and is not unhealthy.",
            samples(nonJobs, one -> one.service().replicas().running())),
        gauge(
            "waggle_service_tasks_kept_unhealthy",
            "Tasks that fail their health check and are not replaced, by the reason.",
            labelled.stream().flatMap(one -> kept(one.service())).toList()),
        gauge(
            "waggle_service_last_failure_timestamp_seconds",
            "When a task of the service last failed; 0 if no failed task is kept.",
            samples(labelled, ServiceStat::lastFailure)));
  }

  private static List<Sample> samples(
      List<ServiceStat> services, ToLongFunction<ServiceStat> value) {
    return services.stream()
        .map(one -> Sample.of("service", one.service().name(), (double) value.applyAsLong(one)))
        .toList();
  }

  private static Stream<Sample> kept(ServiceHealth service) {
    return service.replicas().inPhase(Attempt.Phase.UNHEALTHY).stream()
        .flatMap(attempt -> attempt.keptBecause().stream())
        .collect(Collectors.groupingBy(why -> why, TreeMap::new, Collectors.counting()))
        .entrySet()
        .stream()
        .map(one ->
            new Sample(
                "",
                new TreeMap<>(Map.of("service", service.name(), "reason", one.getKey())),
                one.getValue()));
  }

  private record AddressStock(String network, long size, long free) {
    AddressStock plus(AddressStock other) {
      return new AddressStock(network, size + other.size, free + other.free);
    }
  }

  /** Unused addresses in a node's own range count as free, because they are reclaimed on demand. */
  private static long free(ClusterState state, NetworkUse use) {
    NetworkId id = use.network().id();
    long used = state.allocations().held(AllocatedNumber.addresses(id)).count();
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
    return part.reported().standaloneContainers().stream()
        .flatMap(container -> container.addresses().stream())
        .filter(address -> address.network().equals(network))
        .filter(address -> slice.filter(one -> one.contains(Ipv4.number(address.ip()))).isPresent())
        .count();
  }

  /** Sums the ingress network with its overflow networks, since its first subnet may stay full. */
  private static List<Metric> networks(SwarmHealth swarmHealth) {
    ClusterState state = swarmHealth.state();
    Optional<String> ingress = state.allocations().ingress().map(Network::name);
    Set<String> extended =
        state.allocations().ingressNetworks().map(Network::name).collect(Collectors.toSet());
    Map<String, AddressStock> byName = new TreeMap<>();
    for (NetworkUse use : swarmHealth.networks()) {
      if (use.size() > 0) {
        String name = extended.contains(use.name()) ? ingress.orElse(use.name()) : use.name();
        byName.merge(
            name, new AddressStock(name, use.size(), free(state, use)), AddressStock::plus);
      }
    }
    List<AddressStock> fullest =
        byName.values().stream()
            .sorted(Comparator.comparingDouble(stock -> (double) stock.free() / stock.size()))
            .limit(MAX_NETWORKS)
            .toList();
    return List.of(
        gauge(
            "waggle_network_addresses",
            "Addresses that the overlay network can hand out.",
            fullest.stream()
                .map(stock -> Sample.of("network", stock.network(), (double) stock.size()))
                .toList()),
        gauge(
            "waggle_network_addresses_free",
            "Addresses of the overlay network that are free.",
            fullest.stream()
                .map(stock -> Sample.of("network", stock.network(), (double) stock.free()))
                .toList()),
        gauge(
            "waggle_network_growable",
            "1 if the ingress network grows by itself when it is full.",
            ingress.stream()
                .map(name -> Sample.of("network", name, IngressExtensions.mayGrow(state) ? 1 : 0))
                .toList()));
  }
}
