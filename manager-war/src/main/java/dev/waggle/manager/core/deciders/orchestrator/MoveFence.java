package dev.waggle.manager.core.deciders.orchestrator;

import dev.waggle.manager.core.deciders.allocate.Allocator;
import dev.waggle.manager.core.deciders.data.MovingData;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps all tasks off data that moves, and takes a move back when its lease expires. Leases are
 * soft state: a new leader grants the full time. Confined to the control thread.
 */
public final class MoveFence implements Decider {
  public static final Duration LEASE = Duration.ofSeconds(30);

  private final Replacement replacement = new Replacement(new RestartRule(), new TaskFactory());
  private Map<String, Long> expiries = Map.of();

  @Override
  public void decide(Draft draft, DecisionContext context) {
    if (expiries.isEmpty()
        && !draft.isFullCheck()
        && draft.changedNodes().stream()
            .noneMatch(id -> draft.state().nodes().get(id).flatMap(Node::move).isPresent())) {
      return;
    }
    checkLeases(draft, context.clusterMillis());
    List<MovingData> moves = MovingData.all(draft.state());
    for (MovingData moving : moves) {
      for (Task task : moving.users(draft.state())) {
        serviceOf(draft, task)
            .ifPresent(service -> replacement.handOver(draft, context, service, task));
      }
    }
    for (Task task : draft.state().unassignedTasks()) {
      if (DesiredState.isWanted(task) && !Allocator.awaitsAllocation(task)) {
        Optional<String> wait =
            moves.stream()
                .filter(moving -> moving.affects(draft.state(), task))
                .findFirst()
                .map(MovingData::waitText);
        if (wait.isPresent()) {
          TaskTransitions.setStatus(
              draft,
              context,
              task,
              task.status().withMessage(FrozenText.HELD.text()).withErr(wait.get()));
        } else if (MovingData.blocks(task)) {
          release(draft, context, task);
        }
      }
    }
  }

  private void checkLeases(Draft draft, long nowMillis) {
    Map<String, Long> live = new TreeMap<>();
    long renewed = nowMillis + LEASE.toMillis();
    for (MovingData moving : MovingData.all(draft.state())) {
      String id = moving.move().id();
      long expiry =
          draft.isFullCheck() || draft.isMoveRenewed(id)
              ? renewed
              : expiries.getOrDefault(id, renewed);
      if (expiry > nowMillis) {
        live.put(id, expiry);
      } else {
        draft.put(moving.from().withMove(Optional.empty()));
      }
    }
    expiries = live;
  }

  private void release(Draft draft, DecisionContext context, Task task) {
    Service service = serviceOf(draft, task).orElse(null);
    if (service != null
        && !service.policies().dependsOn().isEmpty()
        && !service.isOneOff()
        && task.runningMove().isEmpty()) {
      // Only a new task waits for its dependencies, which may have been stopped, too.
      replacement.replaceUnstarted(draft, context, service, task);
    } else {
      TaskTransitions.setStatus(
          draft, context, task, task.status().withMessage(Allocator.ALLOCATED).withoutErr());
    }
  }

  private static Optional<Service> serviceOf(Draft draft, Task task) {
    return task.serviceId().flatMap(draft.state().services()::get);
  }

  @Override
  public long nextMillis() {
    return expiries.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
  }
}
