package dev.waggle.manager.core.deciders.stack;

import dev.waggle.manager.core.deciders.restart.UnreportedEnds;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.StackStatus;
import dev.waggle.model.task.Kill;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Warns of tasks that did not exit within their stop grace period. It reads the task history, which
 * lacks the tasks of removed replicas and services.
 */
final class KilledTasks {
  /** The factor of the period that the advice suggests: a minute for the default. */
  private static final int LONGER = 6;

  private KilledTasks() {}

  /** Returns a warning for each service with a task that was killed since the newest revision. */
  static Stream<Note> warnings(Stack stack) {
    return stack.services().stream()
        .flatMap(service ->
            stopped(stack, service)
                .flatMap(task -> warning(stack, service, task).stream())
                .limit(1))
        .map(Note::warning);
  }

  /** With start-first a revision can converge before the grace period of an old task ends. */
  static boolean isAnyStopping(Stack stack) {
    ClusterState state = stack.state();
    return stack.services().stream()
        .flatMap(service -> stopped(stack, service))
        .filter(task -> task.state() == TaskState.RUNNING)
        .filter(
            task -> task.nodeId().filter(node -> !NodeConditions.isLost(state, node)).isPresent())
        .anyMatch(task ->
            UnreportedEnds.stopGrace(state, task).compareTo(StackStatus.MAX_AWAITED_GRACE) <= 0);
  }

  /**
   * Returns the tasks that were told to stop since the newest revision, and stay in the history.
   */
  private static Stream<Task> stopped(Stack stack, Service service) {
    long since = stack.newest().map(StackRevision::createdMillis).orElse(Long.MAX_VALUE);
    return stack
        .state()
        .streamTasksOf(service.id())
        .filter(task -> task.desiredState() == TaskState.SHUTDOWN)
        .filter(task -> task.bookkeeping().desiredShutdownAtMillis().orElse(-1) >= since);
  }

  private static Optional<String> warning(Stack stack, Service service, Task task) {
    Kill kill = task.status().containerBookkeeping().kill().orElse(null);
    ContainerSpec old =
        stack.state().specOf(task).map(spec -> spec.taskTemplate().containerOrEmpty()).orElse(null);
    // A period of zero asks for the kill.
    if (kill == null || old == null || grace(old).toSeconds() == 0) {
      return Optional.empty();
    }
    ContainerSpec next = service.spec().taskTemplateOrEmpty().containerOrEmpty();
    String advice;
    if (!stopSettings(old).equals(stopSettings(next))) {
      advice = "The changed settings apply only to the new tasks";
    } else if (kill.ignoredSignal()) {
      advice =
          "Its process 1 ignores SIGTERM: write \"init: true\", or name the program's own signal in stop_signal";
    } else {
      advice =
          "If it needs longer to finish its work, write \"stop_grace_period: %ss\""
              .formatted(grace(old).toSeconds() * LONGER);
    }
    return Optional.of(
        "a task of %s was killed, because it still ran when its stop_grace_period of %ss ended. %s"
            .formatted(service.name(), grace(old).toSeconds(), advice));
  }

  private static List<?> stopSettings(ContainerSpec spec) {
    return List.of(grace(spec), spec.init().orElse(false), spec.stopSignal());
  }

  private static Duration grace(ContainerSpec spec) {
    return spec.stopGracePeriod().orElse(ContainerSpec.DEFAULT_STOP_GRACE_PERIOD);
  }
}
