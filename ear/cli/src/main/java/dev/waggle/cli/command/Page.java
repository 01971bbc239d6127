package dev.waggle.cli.command;

import dev.waggle.model.meta.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Builds a command's text output: a title line followed by sections. */
public final class Page {
  private final List<String> lines = new ArrayList<>();

  public Page(String first) {
    lines.add(first);
  }

  /** Adds a section, unless it has no rows. */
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

  /** Adds "and N more" for the rows that the leader omitted from the last section. */
  public void more(int count, String noun) {
    if (count > 0) {
      row("and " + Words.count(count, "more " + noun));
    }
  }

  public List<String> lines() {
    return List.copyOf(lines);
  }
}
