package dev.waggle.manager.core.deciders.csi;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.volume.Publication;
import dev.waggle.model.object.volume.Publication.Holder;
import dev.waggle.model.object.volume.Publication.Phase;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.volume.Sharing;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.volume.VolumeOrder;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Drains cluster volumes, releases unused ones, and chooses the manager that makes a volume's CSI
 * controller calls. It runs after the scheduler, so that a replacement task finds the volume still
 * on its node.
 *
 * <p>A volume that may be mounted is never freed by a timeout alone. Its node must confirm the
 * unmount, or be removed.
 */
public final class VolumeReconciler implements Decider {
  private static final long HANDOVER_MILLIS =
      VolumeOrder.LEASE.plus(VolumeOrder.CONTROLLER_CALL).plusSeconds(5).toMillis();

  /** Time for a removed node that is still alive to learn of its removal and unmount. */
  private static final long LEAVE_MILLIS = 15_000;

  private final Predicate<NodeId> isResponsive;
  private long dueMillis = Long.MAX_VALUE;

  /**
   * @param isResponsive whether the node has a session, and its engine works
   */
  public VolumeReconciler(Predicate<NodeId> isResponsive) {
    this.isResponsive = isResponsive;
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    dueMillis = Long.MAX_VALUE;
    if (draft.state().volumes().isEmpty()) {
      return;
    }
    Set<NodeId> changedNodes = draft.dirtyNodes();
    for (Volume volume : draft.state().volumes()) {
      if (isAbandoned(volume)) {
        draft.remove(volume);
        continue;
      }
      Volume current =
          isOfThisEpoch(draft.state(), volume)
              ? volume
              : reattached(draft.state(), volume, context);
      boolean all = draft.hasChanged(current) || current.spec().is(Availability.DRAIN);
      List<Publication> next =
          current.publications().stream()
              .filter(pub -> !sharesAttachment(current, pub))
              .map(pub ->
                  all
                          || changedNodes.contains(pub.node())
                          || !draft.state().nodes().contains(pub.node())
                      ? advance(draft, current, pub, context)
                      : pub)
              .toList();
      write(
          draft,
          assignController(
              draft.state(),
              next.equals(current.publications()) ? current : current.withPublications(next),
              context),
          context);
    }
  }

  @Override
  public long nextMillis() {
    return dueMillis;
  }

  /** Whether the volume is removed, has no storage, and no first create call is in progress. */
  private static boolean isAbandoned(Volume volume) {
    Volume.Bookkeeping bookkeeping = volume.bookkeeping();
    return bookkeeping.pendingDelete()
        && volume.info().isEmpty()
        && (bookkeeping.controller().isEmpty() || bookkeeping.failure().isPresent());
  }

  /** Whether another node on the same machine needs the attachment and will detach it later. */
  private static boolean sharesAttachment(Volume volume, Publication pub) {
    return pub.phase() == Phase.DETACHING
        && volume.publications().stream()
            .anyMatch(other ->
                other.phase() != Phase.DETACHING && other.storageNode().equals(pub.storageNode()));
  }

  private Publication advance(
      Draft draft, Volume volume, Publication pub, DecisionContext context) {
    if (pub.phase() == Phase.DETACHING) {
      return pub;
    }
    if (volume.spec().is(Availability.DRAIN)) {
      users(draft.state(), volume, pub)
          .forEach(
              task -> evict(draft, task, "attached to volume which is being drained", context));
    }
    List<Task> users = users(draft.state(), volume, pub);
    if (pub.phase() == Phase.ATTACHING
        && (users.isEmpty()
            || NodeConditions.isLost(draft.state(), pub.node())
                && users.stream().noneMatch(DesiredState::isWanted))) {
      return pub.inPhase(Phase.DETACHING, context.freshId()); // its node was never told to mount it
    }
    if (!draft.state().nodes().contains(pub.node())) {
      long deadline =
          pub.freeAtMillis().orElse(context.clusterMillis() + pub.stopMillis() + LEAVE_MILLIS);
      return isDue(deadline, context)
          ? pub.inPhase(Phase.DETACHING, context.freshId())
          : pub.withFreeAtMillis(OptionalLong.of(deadline));
    }
    if (pub.holder().isPresent()) {
      Holder holder = pub.holder().get();
      boolean ended =
          users.stream().noneMatch(task -> holder.task().equals(Optional.of(task.id())));
      return pub.withHolder(Optional.of(new Holder(holder.task(), holder.ticket(), ended)));
    }
    return users.isEmpty() && !pub.isLeaving()
        ? pub.inPhase(Phase.UNMOUNTING, context.freshId())
        : pub;
  }

  /** Assigns one manager as controller, across leader changes, so plugin calls stay in order. */
  private Volume assignController(ClusterState state, Volume volume, DecisionContext context) {
    Volume.Bookkeeping bookkeeping = volume.bookkeeping();
    boolean needed = VolumeOrders.needsController(volume);
    if (!needed && bookkeeping.controller().isEmpty()) {
      return volume;
    }
    Predicate<Node> canControl =
        node -> NodePlugins.mayControl(node, volume) && isResponsive.test(node.id());
    Optional<Node> incumbent =
        bookkeeping.controller().flatMap(state.nodes()::get).filter(canControl);
    long deadline =
        bookkeeping.handoverAtMillis().orElse(context.clusterMillis() + HANDOVER_MILLIS);
    if (bookkeeping.controller().isPresent() && incumbent.isEmpty() && !isDue(deadline, context)) {
      return volume.withBookkeeping(bookkeeping.withHandoverAtMillis(OptionalLong.of(deadline)));
    }
    Optional<NodeId> next =
        incumbent
            .or(() ->
                state.nodes().stream()
                    .filter(canControl)
                    .max(Comparator.comparing(node -> node.key().equals(context.leaderNode()))))
            .map(Node::id);
    return volume.withBookkeeping(
        bookkeeping
            .withController(needed ? next : Optional.empty())
            .withHandoverAtMillis(OptionalLong.empty()));
  }

  private boolean isDue(long millis, DecisionContext context) {
    if (millis > context.clusterMillis()) {
      dueMillis = Math.min(dueMillis, millis);
    }
    return millis <= context.clusterMillis();
  }

  /**
   * Reattaches the volume after a restore of the swarm (a new epoch), because the stored state may
   * be outdated. If it has a single writer, all other nodes must release it first.
   */
  private static Volume reattached(ClusterState state, Volume volume, DecisionContext context) {
    boolean oneWriter = volume.spec().sharing() == Sharing.ONEWRITER;
    SortedMap<NodeId, Publication> all = new TreeMap<>();
    if (volume.info().isPresent() && (oneWriter || volume.spec().isSingleNode())) {
      for (Node node : state.nodes()) {
        NodePlugins.csiNodeId(node, volume)
            .ifPresent(id ->
                all.put(
                    node.id(), Publication.of(node.id(), id, Phase.UNMOUNTING, context.freshId())));
      }
    }
    volume
        .publications()
        .forEach(pub ->
            all.put(
                pub.node(),
                pub.inPhase(
                    pub.isLeaving() ? Phase.UNMOUNTING : Phase.REATTACHING, context.freshId())));
    all.replaceAll((_, pub) ->
        oneWriter && pub.holder().isEmpty()
            ? pub.withHolder(Optional.of(new Holder(Optional.empty(), context.freshId(), true)))
            : pub);
    return volume.withBookkeeping(
        volume.bookkeeping().withEpoch(epoch(state)).withPublications(List.copyOf(all.values())));
  }

  public static long epoch(ClusterState state) {
    return state.cluster().map(cluster -> cluster.bookkeeping().epoch()).orElse(0L);
  }

  static boolean isOfThisEpoch(ClusterState state, Volume volume) {
    return volume.bookkeeping().epoch() == epoch(state);
  }

  public static List<Task> users(ClusterState state, Volume volume, Publication pub) {
    return state.tasksOn(pub.node()).stream()
        .filter(task -> !task.state().isTerminal() && task.volumeIds().contains(volume.id()))
        .toList();
  }

  public static void evict(Draft draft, Task task, String why, DecisionContext context) {
    if (DesiredState.isWanted(task)) {
      draft.put(
          TaskTransitions.observed(
              task,
              task.status()
                  .withState(TaskState.REJECTED)
                  .withMessage(FrozenText.EVICTED_FROM_VOLUME.text())
                  .withErr(why)
                  .withTimestamp(context.wallClock()),
              context));
    }
  }

  static void write(Draft draft, Volume volume, DecisionContext context) {
    if (!draft.state().volumes().get(volume.id()).equals(Optional.of(volume))) {
      draft.put(volume.withUpdatedAt(context.wallClock()));
    }
  }
}
