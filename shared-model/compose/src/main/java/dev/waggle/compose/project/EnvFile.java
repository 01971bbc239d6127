package dev.waggle.compose.project;

import dev.waggle.compose.tree.Budget;
import dev.waggle.compose.tree.Node;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The lines of an env file, up to the first that cannot be read. Variables are not replaced. */
final class EnvFile {
  private static final Pattern SKIPPED = Pattern.compile("[\\s\\h]++|#[^\n]*+");
  private static final Pattern KEY =
      Pattern.compile(
          "(?:export\\h++)?([\\p{L}\\p{M}\\p{N}_.\\[\\]-]++)\\h*+(?:([=:])\\h*+|(?![^\n]))");
  private static final Pattern RAW_KEY = Pattern.compile("([^=\\s\\x00]++)(?:(=)|(?![^\n]))");
  private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(0[0-3][0-7]{2}|.)");

  /**
   * @param value a template in Compose's syntax; a null if the line has only the name
   */
  record Entry(String name, Node value, int start, int end) {}

  final List<Entry> entries = new ArrayList<>();

  private final String file;
  private final String text;
  private int position;
  private int line = 1;

  /**
   * @param raw as Docker reads it: quotes, comments and {@code $} belong to the value
   */
  EnvFile(String file, String text, boolean raw, Budget budget) {
    this.file = file;
    this.text = text;
    Matcher skipped = SKIPPED.matcher(text);
    Matcher key = (raw ? RAW_KEY : KEY).matcher(text);
    while (position < text.length()) {
      if (skipped.region(position, text.length()).lookingAt()) {
        moveTo(skipped.end());
      } else {
        Node at = Node.at(file, line);
        budget.spend(at, 1, 0);
        if (!key.region(position, text.length()).lookingAt() || !parseEntry(at, key, raw)) {
          return;
        }
      }
    }
  }

  Optional<Node> firstError() {
    return position < text.length() ? Optional.of(Node.at(file, line)) : Optional.empty();
  }

  /** Returns a file's text with only the named variables' entries, at their line numbers. */
  static String filter(Collection<EnvFile> versions, Predicate<String> names) {
    BitSet used = new BitSet();
    versions.stream()
        .flatMap(file -> file.entries.stream())
        .filter(entry -> names.test(entry.name()))
        .forEach(entry -> used.set(entry.start(), entry.end()));
    String text = versions.iterator().next().text;
    StringBuilder kept = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      if (used.get(i) || text.charAt(i) == '\n') {
        kept.append(text.charAt(i));
      }
    }
    return kept.toString();
  }

  private boolean parseEntry(Node at, Matcher key, boolean raw) {
    int start = key.end();
    boolean quoted = !raw && (text.startsWith("\"", start) || text.startsWith("'", start));
    char terminator = quoted ? text.charAt(start) : '\n';
    int end = quoted ? start + 1 : start;
    while (end < text.length() && text.charAt(end) != terminator) {
      end += quoted && text.charAt(end) == '\\' ? 2 : 1;
    }
    String value;
    if (!quoted) {
      String rest = text.substring(start, end);
      value = raw ? rest.replace("$", "$$") : rest.split(" #", 2)[0].stripTrailing();
    } else if (end < text.length()) {
      value = unquote(text.substring(start + 1, end++), terminator);
    } else {
      return false;
    }
    Node node = key.group(2) == null ? at.empty(Node.Kind.NULL) : at.withText(value);
    entries.add(
        new Entry(key.group(1), node, position, raw || quoted ? end : start + value.length()));
    moveTo(end);
    return true;
  }

  private static String unquote(String value, char quote) {
    return quote == '\''
        ? value.replace("\\'", "'").replace("$", "$$")
        : ESCAPE
            .matcher(value)
            .replaceAll(found -> Matcher.quoteReplacement(unescape(found.group(1))));
  }

  private static String unescape(String code) {
    if (code.length() == 4) {
      return Character.toString(Integer.parseInt(code, 8));
    }
    int index = "abfnrtv\"\\".indexOf(code);
    if (index >= 0) {
      return "\007\b\f\n\r\t\013\"\\".substring(index, index + 1);
    }
    return code.equals("$") ? "$$" : "\\" + code;
  }

  private void moveTo(int end) {
    for (; position < end; position++) {
      line += text.charAt(position) == '\n' ? 1 : 0;
    }
  }
}
