package dev.waggle.manager.core.reading.health;

import dev.waggle.manager.core.rules.diagnosis.Attempt;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.Failures;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Describes the failed attempts that preceded a slot's task, as far as they are stored. */
public final class SlotChain {
  private static final int MAX_STEPS = 3;
  private static final int MAX_ERROR_LENGTH = 40;

  private SlotChain() {}

  /** The tasks right before this one that failed or lost their node, newest first. */
  public static List<Task> earlierFailures(ClusterState state, Attempt attempt) {
    return attempt.earlier().stream()
        .takeWhile(task -> Attempt.hasFailed(task) || lostItsNode(state, task))
        .toList();
  }

  /** Returns the attempt number. A crash loop's count may exceed the stored task history. */
  public static long tries(Attempt attempt, List<Task> earlierFailures) {
    return 1
        + Math.max(earlierFailures.size(), attempt.crashLoop().map(Failures::count).orElse(0L));
  }

  private static boolean lostItsNode(ClusterState state, Task task) {
    return task.state() == TaskState.ORPHANED
        || (!task.state().isTerminal() && Attempt.isLost(state, task));
  }

  /** Returns "Try 3: failed on host2 → host4 went Down → host3", or empty without failures. */
  public static Optional<String> of(
      SwarmHealth swarmHealth, Attempt attempt, List<Task> earlierFailures) {
    if (earlierFailures.isEmpty() || !attempt.isCurrent()) {
      return Optional.empty();
    }
    List<String> steps = new ArrayList<>();
    earlierFailures.stream()
        .limit(MAX_STEPS)
        .forEach(task -> steps.add(0, step(swarmHealth, task, steps.isEmpty())));
    if (tries(attempt, earlierFailures) - 1 > steps.size()) {
      steps.add(0, "…");
    }
    steps.add(attempt.task().nodeId().map(swarmHealth::nameOf).orElse("no node yet"));
    return Optional.of("Try " + tries(attempt, earlierFailures) + ": " + String.join(" → ", steps));
  }

  /** The newest error is whole: once the successor runs, no other line shows it. */
  private static String step(SwarmHealth swarmHealth, Task task, boolean isNewest) {
    String node = task.nodeId().map(swarmHealth::nameOf).orElse("no node");
    return Attempt.hasFailed(task)
        ? task.state().apiName()
            + " on "
            + node
            + Texts.error(swarmHealth.state(), task)
                .map(error -> isNewest ? error : Printable.cut(error, MAX_ERROR_LENGTH))
                .map(error -> " (" + error + ")")
                .orElse("")
        : node + " went Down";
  }
}
