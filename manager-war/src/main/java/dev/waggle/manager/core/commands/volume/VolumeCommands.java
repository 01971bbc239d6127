package dev.waggle.manager.core.commands.volume;

import dev.waggle.manager.core.deciders.csi.VolumeNeed;
import dev.waggle.manager.core.deciders.csi.VolumeReconciler;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.lookup.References;
import dev.waggle.model.api.VolumeCreateRequest;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.id.VolumeId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Version;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.volume.Publication;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.volume.VolumeSecret;
import dev.waggle.model.spec.volume.VolumeSpec;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;

/** API commands on cluster volumes. No command waits for a plugin. */
public final class VolumeCommands {
  /** Limits the number of volumes, because each round visits all of them. */
  private static final int MAX_VOLUMES = 1_000;

  private VolumeCommands() {}

  /**
   * @throws RejectedException if the request is faulty
   */
  public static Command<VolumeId> create(VolumeCreateRequest sent) {
    VolumeSpec spec = VolumeSpecs.validate(sent);
    return Command.of(
        VolumeId::new,
        (draft, context) ->
            secrets(draft.state(), spec)
                .then(secrets -> {
                  Optional<Rejection> refusal = refusal(draft.state(), sent.name(), spec);
                  if (refusal.isPresent()) {
                    return Verdict.refused(refusal.get());
                  }
                  Driver driver =
                      new Driver(
                          Optional.of(sent.driver()), Optional.of(sent.driverOpts()), Extra.NONE);
                  Volume.Bookkeeping bookkeeping =
                      new Volume.Bookkeeping(
                          sent.name(),
                          sent.labels(),
                          Optional.of(driver),
                          false,
                          secrets,
                          VolumeReconciler.epoch(draft.state()),
                          List.of(),
                          Optional.empty(),
                          OptionalLong.empty(),
                          Optional.empty());
                  Instant now = context.wallClock();
                  return put(
                      draft,
                      new Volume(
                          new VolumeId(context.freshId()),
                          Version.NONE,
                          now,
                          now,
                          spec,
                          Optional.empty(),
                          Optional.empty(),
                          bookkeeping),
                      context);
                }));
  }

  private static Optional<Rejection> refusal(ClusterState state, String name, VolumeSpec spec) {
    if (state.volumes().stream().anyMatch(other -> other.name().equalsIgnoreCase(name))) {
      return Optional.of(
          new Rejection.ByStore(
              Rejection.StoreCode.UNKNOWN, "name conflicts with an existing object"));
    }
    if (state.volumes().size() >= MAX_VOLUMES) {
      return Optional.of(
          new Rejection.ByStore(
              Rejection.StoreCode.RESOURCE_EXHAUSTED,
              "a swarm can have " + MAX_VOLUMES + " cluster volumes: remove one first"));
    }
    // The plugin would reuse the storage of a force-removed volume with this name. A mount by group
    // does not record the name, so match the group too.
    List<String> sources = List.of(name, VolumeNeed.GROUP + spec.group().orElse(""));
    return state.tasks().stream()
        .filter(task -> task.volumes().isPresent() && !task.state().isTerminal())
        .filter(task -> !task.volumeIds().stream().allMatch(state.volumes()::contains))
        .filter(task ->
            task.volumes().orElseThrow().stream()
                .anyMatch(used -> sources.contains(used.source().orElse(""))))
        .findFirst()
        .map(task ->
            Rejection.failedPrecondition(
                "task "
                    + task.id()
                    + " still uses a removed volume of this name or group: stop it first"));
  }

  /** Resolves secrets by id or name. Docker accepts only ids, although its manual shows names. */
  private static Verdict<Map<String, String>> secrets(ClusterState state, VolumeSpec spec) {
    Map<String, String> names = new TreeMap<>();
    List<String> missing = new ArrayList<>();
    for (VolumeSecret sent : spec.secrets().orElse(List.of())) {
      String reference = sent.secret().orElse("");
      Optional<Secret> found =
          Optional.of(reference)
              .filter(Ids::isWellFormed)
              .flatMap(id -> state.secrets().get(new SecretId(id)))
              .or(() -> state.secretNamed(reference));
      if (found.flatMap(secret -> secret.spec().driverName()).isPresent()) {
        return Verdict.refused(
            Rejection.invalidArgument(
                "secret " + reference + " has a driver: a volume needs one that the swarm stores"));
      }
      found.ifPresentOrElse(
          secret -> names.put(sent.key().orElse(""), secret.name()), () -> missing.add(reference));
    }
    return missing.isEmpty()
        ? Verdict.accepted(names)
        : Verdict.refused(
            Rejection.invalidArgument(
                Words.plural(missing.size(), "secret")
                    + " not found: "
                    + String.join(", ", missing)));
  }

  /**
   * Only the availability can change.
   *
   * @throws RejectedException if the availability is invalid
   */
  public static Command<VolumeId> update(
      String reference, long version, Optional<String> availability) {
    Optional<String> wanted =
        availability.orElse("").isEmpty()
            ? Optional.empty()
            : VolumeSpecs.availability(availability);
    return onVolume(
        reference,
        volume ->
            (draft, context) ->
                draft.isCurrent(volume, version)
                    ? put(
                        draft,
                        volume.withSpec(
                            volume.spec().withAvailability(wanted.or(volume.spec()::availability))),
                        context)
                    : Verdict.refused(Rejection.outOfSequence()));
  }

  /** Marks the volume for removal. It is removed once the plugin has deleted the storage. */
  public static Command<VolumeId> remove(String reference) {
    return onVolume(
        reference,
        volume ->
            (draft, context) ->
                volume.publications().isEmpty()
                    ? put(
                        draft,
                        volume.withBookkeeping(volume.bookkeeping().withPendingDelete(true)),
                        context)
                    : Verdict.refused(Rejection.failedPrecondition("volume is still in use")));
  }

  /** {@code rm --force}: removes only the record. The storage and running tasks are kept. */
  public static Command<VolumeId> forceRemove(String reference) {
    return onVolume(
        reference,
        volume ->
            (draft, context) -> {
              for (Publication publication : volume.publications()) {
                VolumeReconciler.users(draft.state(), volume, publication).stream()
                    .filter(task -> task.state().isBefore(TaskState.RUNNING))
                    .forEach(task ->
                        VolumeReconciler.evict(
                            draft, task, "its volume " + volume.name() + " was removed", context));
              }
              draft.remove(volume);
              return Verdict.accepted(volume.id());
            });
  }

  private static Command<VolumeId> onVolume(
      String reference, Function<Volume, Command<VolumeId>> command) {
    return Command.of(
        VolumeId::new,
        (draft, context) ->
            References.volume(draft.state(), reference)
                .then(found -> command.apply(found).decide(draft, context)));
  }

  private static Verdict<VolumeId> put(Draft draft, Volume volume, DecisionContext context) {
    draft.put(volume.withUpdatedAt(context.wallClock()));
    return Verdict.accepted(volume.id());
  }
}
