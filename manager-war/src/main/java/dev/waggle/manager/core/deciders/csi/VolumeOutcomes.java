package dev.waggle.manager.core.deciders.csi;

import dev.waggle.manager.core.deciders.csi.VolumeOrders.Work;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Volume;
import dev.waggle.model.object.volume.Publication;
import dev.waggle.model.object.volume.Publication.Phase;
import dev.waggle.protocol.volume.VolumeOrder.Action;
import dev.waggle.protocol.volume.VolumeOutcome;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Stores the results of volume orders. Ignores results that match no current order of the node. */
public final class VolumeOutcomes {
  private VolumeOutcomes() {}

  public static boolean changesState(
      ClusterState state, NodeId node, List<VolumeOutcome> outcomes) {
    return outcomes.stream()
        .limit(VolumeOutcome.MAX_PER_HEARTBEAT)
        .anyMatch(outcome -> matchingWork(state, node, outcome).isPresent());
  }

  public static Command<NodeId> store(NodeId node, List<VolumeOutcome> outcomes) {
    return (draft, context) -> {
      outcomes.stream()
          .limit(VolumeOutcome.MAX_PER_HEARTBEAT)
          .forEach(outcome -> apply(draft, node, outcome, context));
      return Verdict.accepted(node);
    };
  }

  /** Simulates the plugins for a forecast: a call succeeds at once, unless it already fails. */
  public static Decider simulated(Predicate<NodeId> isResponsive) {
    return (draft, context) -> {
      ClusterState state = draft.state();
      for (Volume volume : state.volumes()) {
        for (NodeId node :
            VolumeOrders.nodesOf(volume)
                .filter(isResponsive)
                .filter(id -> !NodeConditions.isLost(state, id))
                .toList()) {
          VolumeOrders.workOf(state, volume, node)
              .map(work -> VolumeOrders.order(state, volume, work))
              .filter(order -> order.failure().isEmpty())
              .forEach(order -> apply(draft, node, VolumeOutcome.done(order), context));
        }
      }
    };
  }

  private static Optional<Work> matchingWork(
      ClusterState state, NodeId node, VolumeOutcome outcome) {
    return state
        .volumes()
        .get(outcome.volume())
        .flatMap(volume ->
            VolumeOrders.workOf(state, volume, node)
                .filter(work -> work.ticket().equals(outcome.ticket()))
                .filter(work -> outcome.isUpdateFor(VolumeOrders.order(state, volume, work)))
                .findFirst());
  }

  private static void apply(
      Draft draft, NodeId node, VolumeOutcome outcome, DecisionContext context) {
    Optional<Work> work = matchingWork(draft.state(), node, outcome);
    if (work.isEmpty()) {
      return;
    }
    Volume volume = draft.state().volumes().get(outcome.volume()).orElseThrow();
    Optional<Publication> pub = work.get().publication();
    Optional<String> failure = outcome.failure().map(VolumeOutcome::shorten);
    if (pub.isPresent()) {
      VolumeReconciler.write(
          draft,
          failure.isPresent()
              ? volume.withPublication(pub.get().withFailure(failure))
              : afterSuccess(work.get().action(), volume, pub.get(), outcome, context),
          context);
    } else if (work.get().action() == Action.DELETE && failure.isEmpty()) {
      draft.remove(volume);
    } else {
      VolumeReconciler.write(
          draft,
          volume
              .withInfo(volume.info().or(outcome::created))
              .withBookkeeping(volume.bookkeeping().withFailure(failure)),
          context);
    }
  }

  private static Volume afterSuccess(
      Action action,
      Volume volume,
      Publication pub,
      VolumeOutcome outcome,
      DecisionContext context) {
    return switch (action) {
      case ATTACH ->
          volume.withPublication(
              pub.inPhase(Phase.PUBLISHED, context.freshId())
                  .withContext(outcome.publishContext()));
      case CONFIRM ->
          volume.withPublication(pub.withHolder(Optional.empty()).withFailure(Optional.empty()));
      case UNMOUNT -> volume.withPublication(pub.inPhase(Phase.DETACHING, context.freshId()));
      case DETACH -> volume.withoutNode(pub.node());
      case CREATE, DELETE, AWAIT, MOUNT ->
          throw new AssertionError("no step of a publication: " + action);
    };
  }
}
