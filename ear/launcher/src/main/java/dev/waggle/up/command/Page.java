package dev.waggle.up.policy;

import dev.waggle.model.meta.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lines of text: a first one, then sections. */
final class Page {
  private final List<String> lines = new ArrayList<>();

  Page(String first) {
    lines.add(first);
  }

  /** Left out if it has no rows. */
  void section(String heading, Stream<String> rows) {
    List<String> all = rows.toList();
    if (!all.isEmpty()) {
      paragraph(heading + ":");
      all.forEach(this::row);
    }
  }

  void paragraph(String text) {
    lines.add("");
    lines.add(text);
  }

  void row(String text) {
    lines.add("  " + text);
  }

  /** Counts what the leader has left out of the last section. */
  void more(int count, String noun) {
    if (count > 0) {
      row("and " + Words.count(count, "more " + noun));
    }
  }

  List<String> lines() {
    return List.copyOf(lines);
  }
}
