package dev.waggle.compose.project;

import dev.waggle.compose.tree.Budget;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.values.EnvText;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** An env file's lines as nodes. Variables are not replaced. */
final class EnvFile {
  /**
   * @param value a template in Compose's syntax; a null if the line has only the name
   */
  record Entry(String name, Node value, int start, int end) {}

  final List<Entry> entries = new ArrayList<>();
  private final String file;
  private final EnvText parsed;

  EnvFile(String file, String text, boolean raw, Budget budget) {
    this.file = file;
    parsed = new EnvText(text, raw);
    for (EnvText.Line line : parsed.lines()) {
      Node at = Node.at(file, line.number());
      budget.spend(at, 1, 0);
      Node value =
          line.value().equals(EnvText.BARE) ? at.empty(Node.Kind.NULL) : at.withText(line.value());
      entries.add(new Entry(line.name(), value, line.start(), line.end()));
    }
  }

  Optional<Node> firstError() {
    return parsed.firstError().map(line -> Node.at(file, line));
  }

  /** Returns a file's text with only the named variables' entries, at their line numbers. */
  static String filter(Collection<EnvFile> versions, Predicate<String> names) {
    BitSet used = new BitSet();
    versions.stream()
        .flatMap(file -> file.entries.stream())
        .filter(entry -> names.test(entry.name()))
        .forEach(entry -> used.set(entry.start(), entry.end()));
    String text = versions.iterator().next().parsed.text();
    StringBuilder kept = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      if (used.get(i) || text.charAt(i) == '\n') {
        kept.append(text.charAt(i));
      }
    }
    return kept.toString();
  }
}
