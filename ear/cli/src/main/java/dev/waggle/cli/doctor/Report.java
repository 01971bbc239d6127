package dev.waggle.cli.doctor;

import dev.waggle.cli.doctor.Finding.Level;
import dev.waggle.model.meta.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Formats the findings: one line each, followed by the commands of its remedy. */
record Report(List<Finding> findings) {
  boolean hasFailures() {
    return count(Level.FAIL) > 0;
  }

  List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (Finding finding : findings) {
      lines.add("%-7s %-9s %s".formatted(word(finding.level()), finding.subject(), finding.text()));
      finding.remedy().forEach(line -> lines.add(" ".repeat(20) + line));
    }
    lines.add("");
    lines.add(
        "%d failed, %d warned, %d could not be checked, %d ok"
            .formatted(
                count(Level.FAIL), count(Level.WARN), count(Level.UNKNOWN), count(Level.OK)));
    // Names and messages come from other nodes, and must not control the terminal.
    return lines.stream().map(Printable::line).toList();
  }

  private static String word(Level level) {
    return level == Level.FAIL || level == Level.WARN
        ? level.name()
        : level.name().toLowerCase(Locale.ROOT);
  }

  private long count(Level level) {
    return findings.stream().filter(finding -> finding.level() == level).count();
  }
}
