package dev.waggle.manager.core.state.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.BackupJob;
import dev.waggle.model.policy.DatabaseServer;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.VolumeOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Says which backup jobs save which data. */
public final class BackupJobs {

  /**
   * A job with what it saves.
   *
   * @param called the service that the job connects to: the server, or its proxy
   * @param server the service that has the database's files; empty for a files job, and for a
   *     database outside the swarm
   */
  public record Saver(
      Service service, BackupJob job, Optional<Service> called, Optional<Service> server) {

    /** The volume or path that a files job saves, also one on a file server. */
    public Optional<String> source() {
      return job.files().map(mount -> sourceOf(service, mount));
    }

    /** The directory of the volume to which a files job is limited. */
    public Optional<String> subpath() {
      return job.files().flatMap(Mount::volumeOptions).flatMap(VolumeOptions::subpath);
    }

    /** Whether a restore brings this data back: all of it, or its {@link #subpath}. */
    public boolean saves(LocalData data) {
      return source().filter(source -> LocalData.isWithin(data.source(), source)).isPresent()
          || server.filter(database -> isFilesOf(database, data)).isPresent();
    }
  }

  private final List<Saver> all;

  private BackupJobs(List<Saver> all) {
    this.all = all;
  }

  public static BackupJobs of(ClusterState state) {
    List<Saver> all = new ArrayList<>();
    for (Service service : state.services()) {
      BackupJob.of(service.spec())
          .map(job -> {
            Optional<Service> called = job.server().flatMap(name -> called(state, service, name));
            return new Saver(
                service, job, called, called.map(one -> clusterBehind(state, one).orElse(one)));
          })
          .ifPresent(all::add);
    }
    all.sort(Comparator.comparing(saver -> saver.service().name()));
    return new BackupJobs(List.copyOf(all));
  }

  /** The jobs of all stacks by name, also those that are stopped or have no schedule. */
  public List<Saver> all() {
    return all;
  }

  /** A server may have a job for each of its databases. */
  public List<Saver> saving(LocalData data) {
    return all.stream().filter(saver -> saver.saves(data)).toList();
  }

  /** Resolves the name as the job does: its own stack comes first. */
  private static Optional<Service> called(ClusterState state, Service job, String name) {
    return neighbors(state, job)
        .filter(other -> other.name().equals(name) || hasAlias(other, name, networks(job)))
        .min(Comparator.comparing(other -> !other.stack().equals(job.stack())));
  }

  /** The proxy of the replicated database has no files. Its stack has the members. */
  private static Optional<Service> clusterBehind(ClusterState state, Service proxy) {
    if (hasFiles(proxy) || DatabaseServer.hasImage(proxy.spec().taskTemplateOrEmpty())) {
      return Optional.empty();
    }
    return neighbors(state, proxy)
        .filter(other -> other.stack().equals(proxy.stack()))
        .filter(other -> DataClaims.replicatesItself(other.spec()) && hasFiles(other))
        .findFirst();
  }

  private static Stream<Service> neighbors(ClusterState state, Service service) {
    Set<String> networks = networks(service);
    return state.services().stream()
        .filter(other -> !other.spec().isJob())
        .filter(other -> !Collections.disjoint(networks, networks(other)));
  }

  private static Set<String> networks(Service service) {
    return service.spec().taskNetworks().stream()
        .flatMap(network -> network.target().stream())
        .collect(Collectors.toSet());
  }

  private static boolean hasAlias(Service service, String name, Set<String> networks) {
    return service.spec().taskNetworks().stream()
        .filter(network -> networks.contains(network.target().orElse("")))
        .anyMatch(network -> network.aliases().orElse(List.of()).contains(name));
  }

  private static boolean hasFiles(Service service) {
    return !DatabaseServer.mounts(service.spec().taskTemplateOrEmpty()).isEmpty();
  }

  private static boolean isFilesOf(Service server, LocalData data) {
    ServiceSpec spec = server.spec();
    return AnonymousVolumes.serviceOf(data.source()).equals(Optional.of(server.name()))
        || DatabaseServer.mounts(spec.taskTemplateOrEmpty()).stream()
            .flatMap(mount ->
                DataClaims.slots(spec).map(slot -> LocalData.sourceOf(server.name(), mount, slot)))
            .map(LocalData::normalized)
            .anyMatch(data.source()::equals);
  }

  private static String sourceOf(Service job, Mount mount) {
    return LocalData.normalized(LocalData.sourceOf(job.name(), mount, 1));
  }
}
