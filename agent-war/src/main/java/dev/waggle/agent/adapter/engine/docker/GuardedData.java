package dev.waggle.agent.adapter.engine.docker;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.docker.move.OldCopies;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerSpecTranslator;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.ShellWord;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.MountBuilder;
import dev.waggle.model.spec.volume.MountType;
import dev.waggle.model.spec.volume.VolumeOptions;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.data.DataGuard;
import dev.waggle.protocol.data.DataReport.Content;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Makes a task wait while its pinned data (volumes and paths tied to this node) is missing,
 * outdated or has {@link ForeignWriters}. Throws {@link EngineFailure.Unclear}, which is retried
 * and trips no breaker.
 */
final class GuardedData {
  private final AssignedTask task;
  private final DataGuard guard;
  private final boolean sharesEngine;
  private final TaskSpec spec;
  private final EngineQueries queries;
  private final EngineDisks disks;

  GuardedData(
      AssignedTask task,
      DataGuard guard,
      boolean sharesEngine,
      EngineQueries queries,
      EngineDisks disks) {
    this.task = task;
    this.guard = guard;
    this.sharesEngine = sharesEngine;
    this.spec = task.spec();
    this.queries = queries;
    this.disks = disks;
  }

  /** Checks the data before the pull too, or a waiting task would pull every second. */
  void beforePull() {
    if (!guard.expected().isEmpty()) {
      requireExpected(dataOf(withKeptVolumes().orElse(spec)));
    }
  }

  /** Names the anonymous volumes that must persist. Empty if that needs a missing image. */
  Optional<AssignedTask> beforeCreate() {
    Optional<TaskSpec> kept = withKeptVolumes();
    kept.map(this::dataOf).ifPresent(this::requireExpected);
    return kept.map(named -> task.withTask(task.task().withSpec(named)));
  }

  /** Checks host paths again: a created container protects only its volumes from removal. */
  void beforeStart(String container) {
    List<LocalData> mounted = dataOf(spec);
    requireExpected(mounted.stream().filter(data -> data.path().isPresent()).toList());
    List<LocalData> written =
        Stream.concat(
                mounted.stream()
                    .filter(data -> data.writable() && guard.pinned().contains(data.key())),
                guard.pinned().stream()
                    .filter(key ->
                        AnonymousVolumes.serviceOf(key).isPresent()
                            && mounted.stream().noneMatch(data -> data.key().equals(key)))
                    .map(LocalData::volume))
            .toList();
    if (!written.isEmpty()) {
      new ForeignWriters(task, stack(), container, queries, disks).requireNone(guard, written);
    }
  }

  private void requireExpected(List<LocalData> mounted) {
    for (LocalData data : mounted) {
      if (guard.expected().contains(data.key())) {
        data.path().ifPresentOrElse(path -> requirePath(data, path), () -> requireVolume(data));
      }
      if (guard.pinned().contains(data.key())
          || AnonymousVolumes.serviceOf(data.key()).isPresent()) {
        disks
            .oldCopies()
            .map(OldCopies::prepare)
            .flatMap(all -> all.markOf(data))
            .ifPresent(mark -> refuseOld(data, mark));
      }
    }
  }

  /** If the old copy is gone, the task creates new data, which must not inherit the mark. */
  private void refuseOld(LocalData data, Path mark) {
    boolean isGone =
        data.path()
            .map(path -> disks.paths().inspect(path).content() == Content.MISSING)
            .orElseGet(() -> queries.volume(data.source()).isEmpty());
    if (!isGone || !mark.toFile().delete()) {
      throw EngineFailure.unclear(
          FrozenText.PINNED.text(data.kindAndName()) + OldCopies.explain(data));
    }
  }

  private void requireVolume(LocalData data) {
    if (queries.volume(data.source()).isEmpty()) {
      throw missingData(data, "docker volume create " + ShellWord.quoted(data.source()), "");
    }
  }

  private void requirePath(LocalData data, String path) {
    Content content = disks.paths().inspect(path).content();
    if (content == Content.MISSING) {
      throw missingData(data, "mkdir -p " + ShellWord.quoted(path), " (for a file: touch)");
    }
    if (content == Content.UNKNOWN) {
      throw EngineFailure.unclear(
          "cannot tell whether the pinned %s exists: let the node read %s"
              .formatted(data.kindAndName(), path));
    }
  }

  private static EngineFailure missingData(LocalData data, String command, String hint) {
    return EngineFailure.unclear(
        "%s%s: scale the service to 0 and restore it, or accept an empty one with \"%s\" there%s. A member of a cluster needs only the empty one"
            .formatted(
                FrozenText.PINNED.text(data.kindAndName()),
                FrozenText.DATA_GONE.text(),
                command,
                hint));
  }

  private List<LocalData> dataOf(TaskSpec taskSpec) {
    return LocalData.of(task.serviceName(), taskSpec, task.task().slot());
  }

  private Optional<TaskSpec> withKeptVolumes() {
    return guard.keepsAnonymous()
        ? disks
            .volumesOf(new ContainerSpecTranslator(task).image().name())
            .map(this::withNamedVolumes)
        : Optional.of(spec);
  }

  /** Names all anonymous volumes. As in Docker, a parent's mount does not cover a VOLUME. */
  private TaskSpec withNamedVolumes(List<String> imageVolumes) {
    ContainerSpec container = spec.containerOrEmpty();
    List<Mount> mounts = new ArrayList<>(container.mountsOrEmpty());
    Set<String> covered = new HashSet<>();
    mounts.forEach(mount -> covered.add(normalize(mount.target().orElse(""))));
    new ContainerSpecTranslator(task).fileTargets().forEach(place -> covered.add(normalize(place)));
    for (String target : imageVolumes) {
      if (covered.add(normalize(target)) && !isRenewed(target) && holdsData(target)) {
        mounts.add(
            MountBuilder.builder()
                .type(Optional.of(MountType.VOLUME.apiName()))
                .target(Optional.of(target))
                .extra(Extra.NONE)
                .build());
      }
    }
    mounts.replaceAll(mount ->
        AnonymousVolumes.isAnonymous(mount) && !isRenewed(mount.target().orElse(""))
            ? withVolumeName(mount)
            : mount);
    return spec.withContainerSpec(container.withMounts(mounts));
  }

  private boolean isRenewed(String target) {
    return guard.renewsCaches().orElse(false) && AnonymousVolumes.isCache(target);
  }

  /**
   * A global service's tasks all have slot 0, so on one engine only their nodes tell them apart.
   */
  private String nameAt(String target) {
    long slot = task.task().slot();
    String node = sharesEngine && slot == 0 ? "/" + task.task().nodeId().orElseThrow().value() : "";
    return AnonymousVolumes.name(task.serviceName(), slot, node + target);
  }

  /** A slot that has kept its image's {@code /tmp}, as under older versions, goes on with it. */
  private boolean holdsData(String target) {
    String name = nameAt(target);
    return !AnonymousVolumes.isScratch(target)
        || guard.pinned().contains(name)
        || queries.volume(name).isPresent();
  }

  private static String normalize(String target) {
    return Path.of(target).normalize().toString();
  }

  private Mount withVolumeName(Mount mount) {
    Optional<VolumeOptions> options = mount.volumeOptions();
    Map<String, String> labels =
        new TreeMap<>(options.flatMap(VolumeOptions::labels).orElse(Map.of()));
    if (!stack().isEmpty()) {
      labels.put(Labels.STACK, stack());
    }
    return mount
        .withSource(Optional.of(nameAt(mount.target().orElse(""))))
        .withVolumeOptions(
            Optional.of(
                new VolumeOptions(
                    options.flatMap(VolumeOptions::noCopy),
                    Optional.of(labels),
                    options.flatMap(VolumeOptions::subpath),
                    options.flatMap(VolumeOptions::driverConfig),
                    Extra.NONE)));
  }

  private String stack() {
    return task.serviceLabels()
        .getOrDefault(
            Labels.STACK,
            spec.containerOrEmpty().labels().orElse(Map.of()).getOrDefault(Labels.STACK, ""));
  }
}
