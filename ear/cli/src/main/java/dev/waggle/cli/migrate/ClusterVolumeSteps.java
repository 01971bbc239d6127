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

  /** Returns a step per volume. {@code earlier} must include the steps for secrets. */
  static List<Step> of(Inventory docker, Inventory here, List<Step> earlier) {
    return docker.volumes().stream()
        .map(
            old ->
                here.volumes().stream()
                    .filter(own -> own.name().equalsIgnoreCase(old.name()))
                    .findFirst()
                    .map(own -> compared(old, docker, own, here))
                    .orElseGet(() -> created(request(old, docker), here, earlier)))
        .toList();
  }

  /** Returns the cluster volumes in Docker's swarm that the service may mount. */
  static List<Step.Subject> needs(ServiceSpec spec, Inventory docker) {
    List<String> sources =
        References.container(spec).mountsOrEmpty().stream()
            .filter(Mount::isCluster)
            .flatMap(mount -> mount.source().stream())
            .toList();
    return docker.volumes().stream()
        .filter(
            volume ->
                sources.contains(volume.name())
                    || sources.contains("group:" + spec(volume).group().orElse("")))
        .map(volume -> new Step.Subject(Kind.VOLUME, volume.name()))
        .toList();
  }

  private static Step created(VolumeCreateRequest request, Inventory here, List<Step> earlier) {
    String lacking =
        request.clusterVolumeSpec().secrets().orElse(List.of()).stream()
            .map(used -> new Step.Subject(Kind.SECRET, used.secret().orElse("")))
            .filter(
                secret ->
                    here.secret(secret.name()).isEmpty()
                        && earlier.stream()
                            .noneMatch(step -> step.subject().equals(secret) && step.changes()))
            .map(Step.Subject::toString)
            .collect(Collectors.joining(", "));
    return lacking.isEmpty()
        ? Step.of(Kind.VOLUME, request.name(), Action.CREATE, request.driver())
            .noting(
                List.of(
                    "Both swarms have the same storage: docker volume rm in either deletes the data."))
            .writing(Step.Write.post("/volumes/create", request))
        : Step.of(Kind.VOLUME, request.name(), Action.WAITS, "for " + lacking);
  }

  private static Step compared(
      VolumeInspect old, Inventory docker, VolumeInspect own, Inventory here) {
    List<String> differences =
        new ArrayList<>(Differences.between(request(old, docker), request(own, here)));
    if (Stream.of(old, own)
            .flatMap(
                one ->
                    one
                        .clusterVolume()
                        .flatMap(Volume::info)
                        .flatMap(VolumeDetails::volumeId)
                        .stream())
            .distinct()
            .count()
        > 1) {
      differences.add(
          "Its plugin has given it other storage than in Docker: copy the data yourself.");
    }
    return Step.compared(Kind.VOLUME, old.name(), differences);
  }

  private static VolumeCreateRequest request(VolumeInspect volume, Inventory swarm) {
    VolumeSpec spec = spec(volume);
    return new VolumeCreateRequest(
        volume.name(),
        volume.driver(),
        volume.options().orElse(Map.of()),
        volume.labels().orElse(Map.of()),
        spec.withSecrets(
            spec.secrets().map(all -> all.stream().map(used -> byName(used, swarm)).toList())));
  }

  private static VolumeSecret byName(VolumeSecret used, Inventory swarm) {
    return new VolumeSecret(
        used.key(),
        swarm.secrets().stream()
            .filter(secret -> used.secret().equals(Optional.of(secret.key())))
            .map(Secret::name)
            .findFirst()
            .or(used::secret),
        used.extra());
  }

  private static VolumeSpec spec(VolumeInspect volume) {
    return volume.clusterVolume().orElseThrow().spec();
  }
}
