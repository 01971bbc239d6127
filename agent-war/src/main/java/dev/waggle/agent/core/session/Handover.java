package dev.waggle.agent.core.session;

import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.volume.NodeVolumes;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides how long a node delays its machine's shutdown. It announces the shutdown, and the leader
 * says which tasks stop. The node stops none on its own: what is left ends with the engine.
 * Confined to the thread of its owner.
 */
public final class Handover {
  /** The longest delay, as for docker.service. TimeoutStopSec in waggle.service must be longer. */
  public static final long LIMIT_MILLIS = 90_000;

  /** Time for the leader's orders to arrive, and for all load balancers to follow. */
  private static final long SETTLE_MILLIS = 3_000;

  private static final long LEADER_WAIT_MILLIS = 10_000;

  /** Time for replacements to start. They need a leader, and quorum may end with this node. */
  private static final long REPLACEMENT_WAIT_MILLIS = 20_000;

  private final long begunMillis;
  private final Set<ServiceId> movedServices = new HashSet<>();
  private long lastBusyMillis;
  private boolean announced;

  /** The outcome of the handover. */
  public enum End {
    DONE,
    NO_LEADER,
    TASKS_STILL_STOP
  }

  public Handover(long nowMillis) {
    begunMillis = nowMillis;
    lastBusyMillis = nowMillis;
  }

  /** Returns the outcome, or empty while the node must wait. Call on each change and second. */
  public Optional<End> step(
      NodeTasks tasks,
      NodeVolumes volumes,
      StatusReporter reporter,
      NetworkTable table,
      boolean engineAnswers,
      long nowMillis) {
    reporter.announceShutdown();
    List<LocalTask> stopping =
        tasks.tasks().values().stream()
            .filter(task -> task.mustStop() && !task.state().isTerminal())
            .toList();
    stopping.forEach(task -> task.assigned().task().serviceId().ifPresent(movedServices::add));
    boolean stillStopping =
        !stopping.isEmpty()
            || volumes.hasPendingUnmount()
            || tasks.tasks().values().stream().anyMatch(Handover::isRunningJob);
    if ((stillStopping && engineAnswers) || (reporter.hasAnnounced() && !announced)) {
      lastBusyMillis = nowMillis;
    }
    announced = reporter.hasAnnounced();
    boolean reported = announced && tasks.outbox().dueMillis().isEmpty();
    long wait =
        Math.max(
            reported ? SETTLE_MILLIS : LEADER_WAIT_MILLIS,
            isReplacementStarting(table) ? REPLACEMENT_WAIT_MILLIS : 0);
    if (nowMillis - lastBusyMillis < wait && nowMillis - begunMillis < LIMIT_MILLIS) {
      return Optional.empty();
    }
    if (stillStopping) {
      return Optional.of(End.TASKS_STILL_STOP);
    }
    return Optional.of(reported ? End.DONE : End.NO_LEADER);
  }

  /** The leader lets such a task finish. */
  private static boolean isRunningJob(LocalTask task) {
    return task.assigned().desiredState() == TaskState.COMPLETE
        && (task.state() == TaskState.STARTING || task.state() == TaskState.RUNNING);
  }

  private boolean isReplacementStarting(NetworkTable table) {
    return table.members().stream()
        .filter(member -> member.trafficState() == MemberRow.TrafficState.NOT_YET_SERVING)
        .anyMatch(member -> member.service().filter(movedServices::contains).isPresent());
  }
}
