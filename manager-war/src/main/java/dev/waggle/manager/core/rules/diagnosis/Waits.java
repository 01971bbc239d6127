package dev.waggle.manager.core.rules.diagnosis;

import dev.waggle.manager.core.deciders.update.EarlyCheckRule;
import dev.waggle.manager.core.deciders.update.UpdateLimit;
import dev.waggle.manager.core.deciders.update.WaitMessage;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.task.ExitMessages;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Every reason why a service waits. The wait of a single task, for a node, its data or disk space,
 * is not here: it is the task's error, which all readers quote.
 */
record Waits(Diagnosis diagnosis, ClusterState state, Service service) {
  /** A reader with room for one wait takes the first that has a text for it. */
  List<Wait> all() {
    return Stream.of(forRecovery(), forDependency(), forLimit(), forHealthCheck(), forImage())
        .flatMap(Optional::stream)
        .toList();
  }

  private Optional<Wait> forRecovery() {
    // The leader asks in its rounds, so the usual answer must not need all attempts.
    if (state.streamTasksOf(service.id()).noneMatch(task -> task.status().isUnhealthy())) {
      return Optional.empty();
    }
    List<Attempt> unhealthy = diagnosis.replicas().inPhase(Attempt.Phase.UNHEALTHY);
    long all = Math.max(unhealthy.size(), diagnosis.replicas().wanted());
    return unhealthy.stream()
        .findFirst()
        .map(first ->
            Wait.of(
                Words.of(unhealthy.size(), all, "task", "is", "are")
                    + " unhealthy and "
                    + first.fate()));
  }

  /** It has no text for the deploy, which quotes the status that this was read from. */
  private Optional<Wait> forDependency() {
    DependencyWait wait = diagnosis.dependency().orElse(null);
    if (wait == null) {
      return Optional.empty();
    }
    boolean ofTasks = diagnosis.replicas().attempts().stream().anyMatch(Attempt::isWaiting);
    return Optional.of(
        Wait.of((ofTasks ? "it " : "the update ") + ExitMessages.plain(wait.text()))
            .withRolloutText(Optional.empty())
            .withProgressText(Optional.empty())
            .withRemedies(wait.remedy().stream().toList()));
  }

  /** The label {@code max-unavailable} stops the update, and a missing replica has no node. */
  private Optional<Wait> forLimit() {
    return UpdateLimit.stalled(state, service)
        .map(now -> ofUpdate("the update waits, because " + now.text()).withPrecedesTasks(true));
  }

  private Optional<Wait> forHealthCheck() {
    if (!diagnosis.hasPendingSpec() && !diagnosis.isUpdating()) {
      return Optional.empty();
    }
    Optional<String> text = EarlyCheckRule.waitReason(state, service);
    Optional<String> progress = diagnosis.isUpdating() ? text : Optional.empty();
    return text.map(why -> ofUpdate(why).withProgressText(progress));
  }

  /** Only the leader hears of pulls, so this is read from the update's status. */
  private Optional<Wait> forImage() {
    boolean hasFailed = WaitMessage.namesFailedPull(service);
    return WaitMessage.namesImage(service)
        ? Optional.of(ofUpdate(diagnosis.updateMessage()).withFailsRollout(hasFailed))
        : Optional.empty();
  }

  /** It needs no sentence, because the console shows the update's progress. */
  private Wait ofUpdate(String text) {
    Optional<String> rollout = diagnosis.hasPendingSpec() ? Optional.of(text) : Optional.empty();
    return new Wait(Optional.empty(), rollout, Optional.empty(), List.of(), false, false);
  }
}
