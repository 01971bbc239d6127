package dev.waggle.cli.migrate;

import dev.waggle.cli.migrate.Step.Action;
import dev.waggle.cli.migrate.Step.Kind;
import dev.waggle.model.api.VolumeCreateRequest;
import dev.waggle.model.api.VolumeInspect;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.volume.VolumeDetails;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.VolumeSecret;
import dev.waggle.model.spec.volume.VolumeSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Plans the import of cluster volumes. No data is copied: CSI requires a plugin to return the same
 * storage for the same name and options.
 */
final class ClusterVolumeSteps {
  private ClusterVolumeSteps() {}

  /** Returns a step per volume. {@code priorSteps} must include the steps for secrets. */
  static List<Step> of(Inventory docker, Inventory waggle, List<Step> priorSteps) {
    return docker.volumes().stream()
        .map(source ->
            waggle.volumes().stream()
                .filter(target -> target.name().equalsIgnoreCase(source.name()))
                .findFirst()
                .map(target -> compare(source, docker, target, waggle))
                .orElseGet(() -> createStep(request(source, docker), waggle, priorSteps)))
        .toList();
  }

  /** Returns the cluster volumes in Docker's swarm that the service may mount. */
  static List<Step.Subject> dependencies(ServiceSpec spec, Inventory docker) {
    List<String> sources =
        References.container(spec).mountsOrEmpty().stream()
            .filter(Mount::isCluster)
            .flatMap(mount -> mount.source().stream())
            .toList();
    return docker.volumes().stream()
        .filter(volume ->
            sources.contains(volume.name())
                || sources.contains("group:" + spec(volume).group().orElse("")))
        .map(volume -> new Step.Subject(Kind.VOLUME, volume.name()))
        .toList();
  }

  private static Step createStep(
      VolumeCreateRequest request, Inventory waggle, List<Step> priorSteps) {
    String missing =
        request.clusterVolumeSpec().secrets().orElse(List.of()).stream()
            .map(ref -> new Step.Subject(Kind.SECRET, ref.secret().orElse("")))
            .filter(secret ->
                waggle.secret(secret.name()).isEmpty()
                    && priorSteps.stream()
                        .noneMatch(step -> step.subject().equals(secret) && step.hasChanges()))
            .map(Step.Subject::toString)
            .collect(Collectors.joining(", "));
    return missing.isEmpty()
        ? Step.of(Kind.VOLUME, request.name(), Action.CREATE, request.driver())
            .withNotes(
                List.of(
                    "Both swarms have the same storage: docker volume rm in either deletes the data."))
            .withWrites(Step.Write.post("/volumes/create", request))
        : Step.of(Kind.VOLUME, request.name(), Action.WAITS, "for " + missing);
  }

  private static Step compare(
      VolumeInspect source, Inventory docker, VolumeInspect target, Inventory waggle) {
    List<String> differences =
        new ArrayList<>(Differences.between(request(source, docker), request(target, waggle)));
    if (Stream.of(source, target)
            .flatMap(one ->
                one.clusterVolume().flatMap(Volume::info).flatMap(VolumeDetails::volumeId).stream())
            .distinct()
            .count()
        > 1) {
      differences.add(
          "Its plugin has given it other storage than in Docker: copy the data yourself.");
    }
    return Step.ofDiff(Kind.VOLUME, source.name(), differences);
  }

  private static VolumeCreateRequest request(VolumeInspect volume, Inventory swarm) {
    VolumeSpec spec = spec(volume);
    return new VolumeCreateRequest(
        volume.name(),
        volume.driver(),
        volume.options().orElse(Map.of()),
        volume.labels().orElse(Map.of()),
        spec.withSecrets(
            spec.secrets().map(all -> all.stream().map(ref -> byName(ref, swarm)).toList())));
  }

  private static VolumeSecret byName(VolumeSecret ref, Inventory swarm) {
    return new VolumeSecret(
        ref.key(),
        swarm.secrets().stream()
            .filter(secret -> ref.secret().equals(Optional.of(secret.key())))
            .map(Secret::name)
            .findFirst()
            .or(ref::secret),
        ref.extra());
  }

  private static VolumeSpec spec(VolumeInspect volume) {
    return volume.clusterVolume().orElseThrow().spec();
  }
}
