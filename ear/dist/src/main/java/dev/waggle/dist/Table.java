package dev.waggle.dist;

import dev.waggle.node.ResourceText;
import java.util.List;

/** Reads a table from this package's resources. Two or more spaces separate the columns. */
final class Table {
  private Table() {}

  static List<List<String>> read(String name) {
    return ResourceText.read(Table.class, name)
        .lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> List.of(line.split(" {2,}")))
        .toList();
  }
}
