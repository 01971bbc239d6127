package dev.waggle.manager.core.reading.history;

import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.Failures;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the texts in a task's history row. */
public record TaskRow(HistoryRow row) {
  private static final Pattern EXIT_CODE = Pattern.compile("(^|: )exit code -?\\d+$");

  private static final Pattern FAILURES =
      Pattern.compile("after (\\d{1,18}) failures? since (\\S+)");
  static final String RECOVERED = "recovered";
  private static final String UNHEALTHY = "unhealthy";

  /** Formats the slot's faults, so that views of the past show a crash loop or a failing check. */
  static String failuresOf(Task task) {
    if (!task.desiredState().isBefore(TaskState.SHUTDOWN)) {
      return "";
    }
    if (task.status().isUnhealthy()) {
      return UNHEALTHY;
    }
    return task.bookkeeping()
        .failures()
        .map(row ->
            row.recovered()
                ? RECOVERED
                : "after " + Words.count(row.count(), "failure") + " since " + row.since())
        .orElse("");
  }

  /**
   * Parses {@link #failuresOf}. Ignores them after a long run, as old rows may have no recovery.
   */
  public Optional<Failures> failures(Instant at) {
    Instant expiry = row.at().plusMillis(Failures.MAX_STEADY_MILLIS);
    if (state() == TaskState.RUNNING && !at.isBefore(expiry)) {
      return Optional.empty();
    }
    return row.facts()
        .changed()
        .map(FAILURES::matcher)
        .filter(Matcher::matches)
        .map(found ->
            new Failures(
                Long.parseLong(found.group(1)),
                Instant.parse(found.group(2)),
                "",
                Long.MAX_VALUE / 2,
                false));
  }

  public boolean hasRecovered() {
    return row.facts().changed().equals(Optional.of(RECOVERED));
  }

  public boolean isUnhealthy() {
    return row.facts().changed().equals(Optional.of(UNHEALTHY));
  }

  public TaskState state() {
    return row.facts().state().flatMap(TaskState::fromApi).orElse(TaskState.NEW);
  }

  public TaskState desired() {
    return row.facts().desiredState().flatMap(TaskState::fromApi).orElse(TaskState.RUNNING);
  }

  /** Whether the task was still desired to run. */
  public boolean isWanted() {
    return desired().isBefore(TaskState.SHUTDOWN) && !row.isRemoval();
  }

  /** Whether the task was waiting for its service's dependencies. */
  public boolean isHeld() {
    return state().isBefore(TaskState.ASSIGNED)
        && FrozenText.HELD.begins(row.facts().message().orElse(""));
  }

  public boolean hasFailed() {
    return state() == TaskState.FAILED || state() == TaskState.REJECTED;
  }

  /** Extracts the error from the row's message, "status message: error: exit code". */
  public Optional<String> error() {
    String text = EXIT_CODE.matcher(row.facts().message().orElse("")).replaceFirst("");
    int colon = text.indexOf(": ");
    return colon < 0 ? Optional.empty() : Optional.of(text.substring(colon + 2));
  }
}
