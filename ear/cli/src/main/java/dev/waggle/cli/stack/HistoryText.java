package dev.waggle.cli.stack;

import dev.waggle.model.stack.RevisionChanges;
import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.stack.StackStatus;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** What {@code waggle stack history} prints. */
final class HistoryText {
  private HistoryText() {}

  static List<String> of(
      List<RevisionSummary> revisions,
      List<RevisionChanges> changes,
      Optional<StackStatus> status) {
    if (revisions.isEmpty()) {
      return List.of("No revisions yet: the first waggle stack deploy stores what runs now.");
    }
    int width = revisions.stream().mapToInt(one -> one.by().length()).reduce(2, Math::max);
    String row = "%-8s  %-20s  %-11s  %-" + width + "s  %s";
    List<String> lines =
        new ArrayList<>(List.of(row.formatted("REVISION", "CREATED", "STATE", "BY", "WHAT")));
    for (RevisionSummary one : revisions) {
      boolean overtaken = lines.size() > 1 && one.state() == Rollout.PROGRESSING;
      // Only the check of its sites fails a revision whose tasks run.
      boolean siteFailed =
          lines.size() == 1
              && one.state() == Rollout.FAILED
              && status.filter(now -> now.verdictOrState() == Rollout.CONVERGED).isPresent();
      lines.add(
          row.formatted(
              one.number(),
              one.createdAt().truncatedTo(ChronoUnit.SECONDS),
              overtaken ? "overtaken" : siteFailed ? "site failed" : one.state().apiName(),
              one.by(),
              one.origin().apiName()
                  + one.target().map(number -> " to " + number).orElse("")
                  + (one.message().isEmpty() ? "" : ": " + one.message())));
      changes.stream()
          .filter(own -> own.number() == one.number())
          .forEach(own -> rows(own).forEach(text -> lines.add("  " + text)));
    }
    List<StackPlan.Change> drift = status.map(StackStatus::drift).orElse(List.of());
    if (!drift.isEmpty()) {
      lines.addAll(List.of("", "Drift since revision " + revisions.getFirst().number() + ":"));
      PlanAnswer.rows(drift).forEach(text -> lines.add("  " + text));
    }
    return lines;
  }

  private static List<String> rows(RevisionChanges own) {
    List<String> rows = new ArrayList<>(PlanAnswer.rows(own.changes()));
    if (own.since() != own.number() - 1) {
      rows.add(0, "since revision " + own.since() + ":");
    }
    return rows;
  }
}
