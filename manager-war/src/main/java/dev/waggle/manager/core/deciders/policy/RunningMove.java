package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.deciders.update.UpdateFailure;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.Eviction;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.service.EndedMove;
import dev.waggle.model.object.service.TaskMove;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A move of a task to another node, while both the old and the new task are desired to run. */
public record RunningMove(ClusterState state, Service service, Task old, Task next) {
  private static final int MAX_HISTORY = 10;

  /** Returns the new task's move; empty if its slot was removed or taken over by an update. */
  static Optional<RunningMove> of(ClusterState state, Task next) {
    if (!DesiredState.isWanted(next)) {
      return Optional.empty();
    }
    return next.bookkeeping()
        .move()
        .flatMap(move -> state.tasks().get(move.from()))
        .filter(DesiredState::isWanted)
        .flatMap(old ->
            next.serviceId()
                .flatMap(state.services()::get)
                .map(service -> new RunningMove(state, service, old, next)));
  }

  public static List<RunningMove> all(ClusterState state) {
    return state.movingTasks().stream().flatMap(next -> of(state, next).stream()).toList();
  }

  static Task withMoveClosed(Task next) {
    return next.withBookkeeping(
        next.bookkeeping().withMove(next.bookkeeping().move().map(TaskMove::closed)));
  }

  boolean isDrain() {
    return next.bookkeeping().move().filter(TaskMove::drain).isPresent();
  }

  NodeId source() {
    return old.nodeId().orElseThrow();
  }

  boolean hasOldEnded() {
    return old.state().isTerminal() || NodeConditions.isLost(state, source());
  }

  boolean isTargetGone() {
    return Eviction.mustLeave(state, next);
  }

  /** Why the new task will not run. */
  Optional<String> failure() {
    if (next.state().isTerminal()) {
      return Optional.of(UpdateFailure.ofTask(state, next));
    }
    if (isTargetGone()) {
      return Optional.of("its new node is drained, shutting down or Down");
    }
    return next.state().isBefore(TaskState.ASSIGNED) ? next.status().err() : Optional.empty();
  }

  /** Completes the move: shuts the old task down and keeps the new one. */
  void finish(Draft draft, DecisionContext context) {
    draft.put(TaskTransitions.desired(old, TaskState.SHUTDOWN, context));
    draft.put(withMoveClosed(next));
    addToHistory(draft, context, "moved " + route(), false);
  }

  /** Cancels the move. The new task is removed, so it does not count as a restart attempt. */
  void cancel(Draft draft, DecisionContext context, String why, boolean targetFailed) {
    draft.put(TaskTransitions.desired(withMoveClosed(next), TaskState.REMOVE, context));
    draft.markDirty(old);
    addToHistory(
        draft,
        context,
        FrozenText.CALLED_OFF.text("the move of " + route() + ": " + why),
        targetFailed);
  }

  /** Returns a text such as {@code web.3 from host1 to host2}. */
  public String route() {
    return route(state, service, old, next.nodeId());
  }

  static String route(ClusterState state, Service service, Task old, Optional<NodeId> target) {
    return "%s.%d from %s to %s"
        .formatted(
            service.name(), old.slot(), nodeName(state, old.nodeId()), nodeName(state, target));
  }

  public static String nodeName(ClusterState state, Optional<NodeId> node) {
    return node.flatMap(state.nodes()::get).map(Node::displayName).orElse("another node");
  }

  private void addToHistory(Draft draft, DecisionContext context, String text, boolean failed) {
    if (isDrain()) {
      return;
    }
    long now = context.clusterMillis();
    List<EndedMove> moves = new ArrayList<>(service.endedMoves());
    moves.add(
        new EndedMove(text, failed ? next.nodeId() : Optional.empty(), context.wallClock(), now));
    moves
        .subList(0, Math.max(0, moves.size() - MAX_HISTORY))
        .removeIf(move -> !MoveEligibility.blocksItsTarget(move, now));
    draft.put(service.withPolicyState(policy -> policy.withMoves(moves)));
  }
}
