package dev.waggle.cli.command;

import dev.waggle.model.meta.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lines of text: a first one, then sections. */
public final class Page {
  private final List<String> lines = new ArrayList<>();

  public Page(String first) {
    lines.add(first);
  }

  /** Left out if it has no rows. */
  public void section(String heading, Stream<String> rows) {
    List<String> all = rows.toList();
    if (!all.isEmpty()) {
      paragraph(heading + ":");
      all.forEach(this::row);
    }
  }

  public void paragraph(String text) {
    lines.add("");
    lines.add(text);
  }

  public void row(String text) {
    lines.add("  " + text);
  }

  /** Counts what the leader has left out of the last section. */
  public void more(int count, String noun) {
    if (count > 0) {
      row("and " + Words.count(count, "more " + noun));
    }
  }

  public List<String> lines() {
    return List.copyOf(lines);
  }
}
