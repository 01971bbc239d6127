package dev.waggle.cli.command;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Aligns the cells of a table. */
public final class Columns {
  private Columns() {}

  /** Formats a table with the first {@code left} columns left-aligned. Empty without rows. */
  public static List<String> of(String heading, int left, Stream<List<String>> body) {
    List<List<String>> rows = Stream.concat(Stream.of(List.of(heading.split(" "))), body).toList();
    String format =
        IntStream.range(0, rows.getFirst().size())
            .mapToObj(column -> (column < left ? "%-" : "%") + width(rows, column) + "s")
            .collect(Collectors.joining("  "));
    return rows.size() == 1
        ? List.of()
        : rows.stream().map(row -> format.formatted(row.toArray()).stripTrailing()).toList();
  }

  private static int width(List<List<String>> rows, int column) {
    return rows.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow();
  }
}
