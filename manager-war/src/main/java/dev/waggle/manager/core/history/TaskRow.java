package dev.waggle.manager.core.history;

import dev.waggle.manager.core.schedule.Scheduler;
import dev.waggle.model.task.TaskState;
import java.util.Optional;
import java.util.regex.Pattern;

/** A row of a task, with its texts read back. */
public record TaskRow(HistoryRow row) {
  private static final Pattern EXIT_CODE = Pattern.compile("(^|: )exit code -?\\d+$");

  public TaskState state() {
    return row.facts().state().flatMap(TaskState::fromApi).orElse(TaskState.NEW);
  }

  public TaskState desired() {
    return row.facts().desiredState().flatMap(TaskState::fromApi).orElse(TaskState.RUNNING);
  }

  /** Whether nobody had told it to stop. */
  public boolean isWanted() {
    return desired().isBefore(TaskState.SHUTDOWN) && !row.isRemoval();
  }

  /** Whether start order kept it from the scheduler. */
  public boolean isHeld() {
    return state().isBefore(TaskState.ASSIGNED)
        && row.facts().message().orElse("").startsWith(Scheduler.HELD);
  }

  public boolean hasFailed() {
    return state() == TaskState.FAILED || state() == TaskState.REJECTED;
  }

  /** The message is the task's status message, then its error, then its exit code. */
  public Optional<String> error() {
    String text = EXIT_CODE.matcher(row.facts().message().orElse("")).replaceFirst("");
    int colon = text.indexOf(": ");
    return colon < 0 ? Optional.empty() : Optional.of(text.substring(colon + 2));
  }
}
