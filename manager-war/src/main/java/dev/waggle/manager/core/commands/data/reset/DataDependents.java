package dev.waggle.manager.core.commands.data.reset;

import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.BackupJobs;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.object.Network;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The services that would meet data if it started empty: those that mount it, and the clients of
 * those that store it or keep running. Many files have no {@code depends_on}, so all of a stack on
 * a network are clients. Other stacks there may only share a proxy.
 *
 * <p>Only a backend keeps running, because a restore goes through it. It stores pinned data that no
 * job restores as files, is nobody's declared client, and only its own stack can reach it.
 */
final class DataDependents {
  private final ClusterState state;
  private final VolumePins pins;
  private final LocalData data;
  private final List<BackupJobs.Saver> savers;
  private final Map<String, List<Service>> byNetwork = new HashMap<>();
  private final Set<String> writtenByJobs = new HashSet<>();
  private final Map<String, Service> met = new TreeMap<>();
  private final Set<String> backends = new HashSet<>();

  DataDependents(ClusterState state, LocalData data) {
    this.state = state;
    this.data = data;
    pins = VolumePins.of(state);
    List<Service> services = state.services().stream().filter(one -> !one.isOneOff()).toList();
    for (Service service : services) {
      networks(service)
          .forEach(id -> byNetwork.computeIfAbsent(id, _ -> new ArrayList<>()).add(service));
      if (service.spec().isJob() && !service.isUnscheduledJob()) {
        written(service).forEach(own -> writtenByJobs.add(own.key()));
      }
    }
    savers = BackupJobs.of(state).saving(data);
    if (savers.stream().anyMatch(saver -> !saver.job().isDatabase())) {
      writtenByJobs.add(data.key()); // also below the job's directory, and without a schedule
    }
    Deque<Service> queue =
        new ArrayDeque<>(
            services.stream().filter(one -> mounts(one) && !refillsItself(one)).toList());
    while (!queue.isEmpty()) {
      Service next = queue.remove();
      if (met.putIfAbsent(next.name(), next) != null) {
        continue;
      }
      if (isBackend(next)) {
        backends.add(next.name());
      }
      // A database that is stopped must start for the restore, and would meet its clients then.
      if (backends.contains(next.name()) || (stores(next) && next.stack().isPresent())) {
        networks(next)
            .flatMap(id -> byNetwork.getOrDefault(id, List.of()).stream())
            .filter(client -> client.stack().equals(next.stack()))
            .forEach(queue::add);
      }
    }
  }

  /** A job without a schedule has run with its deploy, and does not start by itself. */
  List<Service> applications() {
    return met.values().stream()
        .filter(one -> !backends.contains(one.name()) && !one.isUnscheduledJob())
        .toList();
  }

  List<Service> servers() {
    return met.values().stream()
        .filter(one -> backends.contains(one.name()) && mounts(one))
        .toList();
  }

  /** The services that store the data, but are no backends. */
  List<Service> stoppedServers() {
    return applications().stream().filter(this::stores).toList();
  }

  boolean includes(Service service) {
    return met.containsKey(service.name());
  }

  /** Whether nothing uses the data, or only a member that copies it from the others. */
  boolean isEmpty() {
    return met.isEmpty();
  }

  /** The backup jobs that can restore the data. */
  List<Service> jobs() {
    return isEmpty() ? List.of() : savers.stream().map(BackupJobs.Saver::service).toList();
  }

  /** A member of a cluster that tolerates a loss copies its data from the members that serve. */
  private boolean refillsItself(Service service) {
    return DataClaims.replicatesItself(service.spec())
        && pins.pinnedData(service, 1).stream()
            .noneMatch(
                own -> own.key().equals(data.key()) && pins.pinnedData(service, 2).contains(own))
        && Unavailability.of(state, service)
            .filter(now ->
                now.missing().size() <= now.limit()
                    && now.missing().size() < service.spec().replicas())
            .isPresent();
  }

  private boolean mounts(Service service) {
    return tied(service).anyMatch(own -> own.key().equals(data.key()));
  }

  private boolean stores(Service service) {
    return !service.spec().isJob()
        && written(service).anyMatch(own -> own.key().equals(data.key()))
        && !writtenByJobs.contains(data.key());
  }

  private boolean isBackend(Service service) {
    return !service.spec().isJob()
        && (mounts(service)
            ? stores(service)
            : written(service).anyMatch(own -> !writtenByJobs.contains(own.key())))
        && service.policies().dependsOn().stream().allMatch(this::onlyPrepares)
        && service.spec().portsOrEmpty().isEmpty()
        && networks(service).allMatch(id -> isPrivate(id, service));
  }

  /** A job that needs nothing, such as one that sets a volume's owner. */
  private boolean onlyPrepares(String dependency) {
    return state.serviceNamed(dependency).stream()
        .allMatch(job -> job.spec().isJob() && job.policies().dependsOn().isEmpty());
  }

  private boolean isPrivate(String network, Service service) {
    Optional<String> owner =
        References.network(state, network) instanceof Verdict.Accepted<Network> found
            ? Optional.ofNullable(found.result().spec().labelsOrEmpty().get(Labels.STACK))
            : Optional.empty();
    return owner.isPresent()
        && owner.equals(service.stack())
        && byNetwork.getOrDefault(network, List.of()).stream()
            .allMatch(other -> other.stack().equals(owner));
  }

  private Stream<LocalData> written(Service service) {
    return tied(service).filter(LocalData::writable);
  }

  private Stream<LocalData> tied(Service service) {
    return new DataAdvice(state, pins, service).pinningData().stream();
  }

  private static Stream<String> networks(Service service) {
    return service.spec().taskNetworks().stream().flatMap(network -> network.target().stream());
  }
}
