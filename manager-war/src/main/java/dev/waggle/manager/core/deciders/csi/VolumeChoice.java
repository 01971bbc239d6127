package dev.waggle.manager.core.deciders.csi;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.node.CsiInfo;
import dev.waggle.model.object.volume.Publication;
import dev.waggle.model.object.volume.Publication.Holder;
import dev.waggle.model.object.volume.Publication.Phase;
import dev.waggle.model.object.volume.VolumeAttachment;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.spec.volume.Sharing;
import dev.waggle.model.task.Credentials;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the cluster volumes for a new task on a node. Usage is read from a volume's publications
 * (attachments to nodes), because a task may count as ended while its container still runs.
 */
public final class VolumeChoice {
  private final ClusterState state;
  private final Node node;
  private final List<Pick> picks = new ArrayList<>();
  private Optional<String> obstacle = Optional.empty();

  private record Pick(Mount mount, Volume volume) {
    boolean isExclusive() {
      return volume.spec().sharing().isExclusive(mount);
    }
  }

  public VolumeChoice(ClusterState state, Node node, List<VolumeNeed> needs) {
    this.state = state;
    this.node = node;
    for (VolumeNeed need : needs) {
      obstacle = obstacle.or(() -> pick(need));
    }
  }

  /** Returns why a volume is unavailable, without credentials that a plugin's error may quote. */
  public Optional<String> obstacle() {
    return obstacle.map(Credentials::redact);
  }

  /** Claims the volumes and returns the updated task. Requires an empty {@link #obstacle}. */
  public Task claim(Draft draft, Task task, DecisionContext context) {
    long graceMillis =
        state
            .specOf(task)
            .flatMap(spec -> spec.taskTemplate().containerOrEmpty().stopGracePeriod())
            .orElse(ContainerSpec.DEFAULT_STOP_GRACE_PERIOD)
            .toMillis();
    for (Pick pick : picks) {
      Volume volume = draft.state().volumes().get(pick.volume().id()).orElseThrow();
      Publication publication =
          volume
              .publicationOn(node.id())
              .orElseGet(() ->
                  Publication.of(
                      node.id(),
                      NodePlugins.csiNodeId(node, volume).orElseThrow(),
                      Phase.ATTACHING,
                      context.freshId()));
      if (pick.isExclusive()) {
        publication =
            publication.withHolder(
                Optional.of(new Holder(Optional.of(task.id()), context.freshId(), false)));
      }
      VolumeReconciler.write(
          draft,
          volume.withPublication(
              publication.withStopMillis(Math.max(graceMillis, publication.stopMillis()))),
          context);
    }
    return task.withVolumes(
        Optional.of(
            picks.stream()
                .map(pick ->
                    new VolumeAttachment(
                        Optional.of(pick.volume().key()),
                        pick.mount().source(),
                        pick.mount().target()))
                .toList()));
  }

  /** Picks a volume, preferring those already on the node. Returns the reason on failure. */
  private Optional<String> pick(VolumeNeed need) {
    List<Pick> all =
        need.candidates().stream()
            .flatMap(id -> state.volumes().get(id).stream())
            .sorted(Comparator.comparing(volume -> volume.publicationOn(node.id()).isEmpty()))
            .map(volume -> new Pick(need.mount(), volume))
            .toList();
    if (all.isEmpty()) {
      return Optional.of("no cluster volume " + need.mount().source().orElse(""));
    }
    Optional<Pick> free = all.stream().filter(pick -> refusal(pick).isEmpty()).findFirst();
    free.ifPresent(picks::add);
    return free.isPresent()
        ? Optional.empty()
        : refusal(all.getFirst())
            .map(why -> "volume " + all.getFirst().volume().name() + " " + why);
  }

  private Optional<String> refusal(Pick pick) {
    return whyUnusable(pick).or(() -> whyTaken(pick)).or(() -> whyUnreachable(pick.volume()));
  }

  private Optional<String> whyUnusable(Pick pick) {
    Volume volume = pick.volume();
    if (volume.bookkeeping().pendingDelete()) {
      return Optional.of("is being removed");
    }
    if (!volume.spec().is(Availability.ACTIVE)) {
      return volume.spec().availability().map("has the availability "::concat);
    }
    if (volume.info().isEmpty()) {
      return Optional.of(
          "is not created yet" + VolumeTroubles.of(state, volume).map(": "::concat).orElse(""));
    }
    if (!VolumeReconciler.isOfThisEpoch(state, volume)) {
      return Optional.of("is being checked after a restore");
    }
    return volume.spec().sharing() == Sharing.READONLY && !pick.mount().readOnly().orElse(false)
        ? Optional.of("needs a read-only mount")
        : Optional.empty();
  }

  private Optional<String> whyTaken(Pick pick) {
    Volume volume = pick.volume();
    if (pick.isExclusive()
        && picks.stream()
            .anyMatch(other -> other.isExclusive() && other.volume().id().equals(volume.id()))) {
      return Optional.of("is taken by another mount of the task");
    }
    // A machine that rejoined keeps its CSI node id, so detaching its old node would also detach
    // the new one.
    String machine = NodePlugins.csiNodeId(node, volume).orElse("");
    boolean single = volume.spec().isSingleNode();
    boolean exclusive = pick.isExclusive();
    return volume.publications().stream()
        .filter(one ->
            exclusive && one.holder().isPresent()
                || (one.node().equals(node.id())
                    ? one.isLeaving()
                    : single || one.storageNode().equals(machine)))
        .findFirst()
        .map(one -> VolumeTroubles.heldBy(state, volume, one));
  }

  private Optional<String> whyUnreachable(Volume volume) {
    Optional<CsiInfo> plugin = NodePlugins.of(node, volume);
    if (plugin.isEmpty()) {
      return Optional.of("needs a working plugin " + volume.plugin());
    }
    if (!NodePlugins.reaches(plugin.get(), volume)) {
      return Optional.of("is outside the node's topology");
    }
    long max = plugin.get().maxVolumesPerNode().orElse(0L);
    return max > 0 && volume.publicationOn(node.id()).isEmpty() && otherVolumesOnNode(volume) >= max
        ? Optional.of("would exceed the plugin's limit of " + max + " on a node")
        : Optional.empty();
  }

  private long otherVolumesOnNode(Volume volume) {
    return Stream.concat(
            state.volumes().stream().filter(other -> other.publicationOn(node.id()).isPresent()),
            picks.stream().map(Pick::volume))
        .filter(other -> other.plugin().equals(volume.plugin()) && !other.id().equals(volume.id()))
        .map(Volume::id)
        .distinct()
        .count();
  }
}
