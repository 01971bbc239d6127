package dev.waggle.cli.stack;

import dev.waggle.model.stack.RevisionSummary;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.stack.StackPlan;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/** What {@code waggle stack history} prints. */
final class HistoryText {
  private HistoryText() {}

  static List<String> of(List<RevisionSummary> revisions, List<StackPlan.Change> drift) {
    if (revisions.isEmpty()) {
      return List.of("No revisions yet: the first waggle stack deploy stores what runs now.");
    }
    int width = revisions.stream().mapToInt(one -> one.by().length()).reduce(2, Math::max);
    String row = "%-8s  %-20s  %-11s  %-" + width + "s  %s";
    List<String> lines =
        new ArrayList<>(List.of(row.formatted("REVISION", "CREATED", "STATE", "BY", "WHAT")));
    for (RevisionSummary one : revisions) {
      boolean overtaken = lines.size() > 1 && one.state() == Rollout.PROGRESSING;
      lines.add(
          row.formatted(
              one.number(),
              one.createdAt().truncatedTo(ChronoUnit.SECONDS),
              overtaken ? "overtaken" : one.state().apiName(),
              one.by(),
              one.origin().apiName()
                  + one.target().map(number -> " to " + number).orElse("")
                  + (one.message().isEmpty() ? "" : ": " + one.message())));
    }
    if (!drift.isEmpty()) {
      lines.addAll(List.of("", "Drift since revision " + revisions.get(0).number() + ":"));
      PlanAnswer.rows(drift).forEach(text -> lines.add("  " + text));
    }
    return lines;
  }
}
