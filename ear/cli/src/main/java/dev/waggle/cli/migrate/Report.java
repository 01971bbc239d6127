package dev.waggle.cli.migrate;

import dev.waggle.cli.migrate.Step.Action;
import dev.waggle.model.meta.Words;
import java.io.PrintStream;
import java.util.List;

/** The command's output. No name or label can send control characters to the terminal. */
final class Report {
  private final PrintStream out;

  Report(PrintStream out) {
    this.out = out;
  }

  void line(String text) {
    out.println(Text.printable(text));
  }

  /** Prints a row for each step, with its notes below. Unchanged objects are only counted. */
  void steps(List<Step> steps) {
    List<Step> shown = steps.stream().filter(step -> step.action() != Action.SAME).toList();
    int width = shown.stream().mapToInt(step -> step.subject().name().length()).max().orElse(1);
    String row = "%-8s %-8s %-" + Math.max(1, width) + "s  %s";
    for (Step step : shown) {
      String kind = Text.word(step.subject().kind());
      line(
          row.formatted(Text.word(step.action()), kind, step.subject().name(), step.summary())
              .strip());
      step.notes().forEach(note -> line(" ".repeat(9) + note));
    }
    if (shown.size() < steps.size()) {
      line("%-8s %s".formatted("same", Words.count(steps.size() - shown.size(), "object")));
    }
  }
}
