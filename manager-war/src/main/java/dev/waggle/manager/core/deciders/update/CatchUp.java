package dev.waggle.manager.core.deciders.update;

import dev.waggle.manager.core.deciders.orchestrator.TaskStaleness;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.slot.DirtySlots;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Service;
import dev.waggle.protocol.PullReport;
import java.util.Optional;

/**
 * Updates a node that was paused while a global service was updated. As in Docker, that happens
 * when it takes tasks again, without regard to the update's pace. An update that was paused stays
 * so.
 */
final class CatchUp {
  private CatchUp() {}

  static void apply(
      Draft draft, DecisionContext context, Service service, Optional<ImagePulls> pulls) {
    if (!service.spec().isGlobal() || service.isUpdatePaused()) {
      return;
    }
    ClusterState state = draft.state();
    boolean mayBeBehind =
        WaitMessage.namesImage(service)
            || DirtySlots.tasks(draft, service.id()).stream()
                .anyMatch(task -> TaskStaleness.isDirty(state, service, task));
    if (!mayBeBehind) {
      return;
    }
    String reason = "";
    for (SlotUpdate slot : SlotUpdate.of(draft, context, service)) {
      if (slot.isDirty() && !slot.hasTriedCurrentSpec()) {
        Optional<String> wait =
            pulls.flatMap(all -> imageWait(slot, all.track(state, service, context), context));
        if (wait.isEmpty()) {
          slot.catchUp(draft, context);
        } else if (reason.isEmpty()) {
          reason = wait.get();
        }
      }
    }
    draft.put(WaitMessage.with(service, reason));
  }

  /** Returns the status text, which may be "", if the slot must wait for its image. */
  private static Optional<String> imageWait(
      SlotUpdate slot, UpdatePulls pulls, DecisionContext context) {
    NodeId node = slot.keptOn().orElse(null);
    if (node == null
        || !pulls.needsPull(slot.state(), node)
        || pulls
            .await(slot.state(), node, context.clusterMillis())
            .filter(PullReport::hasImage)
            .isPresent()) {
      return Optional.empty();
    }
    pulls.setWaiting(true, context.clusterMillis());
    return Optional.of(
        pulls
            .lastReport(node)
            .filter(report -> !report.hasImage())
            .map(report -> WaitMessage.forImage(slot.state(), slot.service(), node, report))
            .orElse(""));
  }
}
