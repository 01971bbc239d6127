package dev.waggle.model.values;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The lines of an env file, up to the first that cannot be read. A value is a template in Compose's
 * syntax: variables are not replaced, and a plain dollar sign is doubled.
 */
public final class EnvText {
  /** The value of a line that has only a name. No text file has this character. */
  public static final String BARE = "\0";

  public static final String NAME = "[\\p{L}\\p{M}\\p{N}_.\\[\\]-]++";

  private static final Pattern SKIPPED = Pattern.compile("[\\s\\h]++|#[^\n]*+");
  private static final Pattern KEY =
      Pattern.compile("(?:export\\h++)?(" + NAME + ")\\h*+(?:([=:])\\h*+|(?![^\n]))");
  private static final Pattern RAW_KEY = Pattern.compile("([^=\\s\\x00]++)(?:(=)|(?![^\n]))");
  private static final Pattern EXPORT = Pattern.compile("export\\h++(?![=:])");
  private static final Pattern LINE_END = Pattern.compile("[ \\t]*?(?:( #)|(?![^\n]))");
  private static final Pattern ESCAPE = Pattern.compile("(?s)\\\\(0[0-3][0-7]{2}|.)");

  /**
   * @param number counted from 1
   */
  public record Line(String name, String value, int number, int start, int end) {
    @Override
    public String toString() {
      return name;
    }
  }

  private final List<Line> lines = new ArrayList<>();
  private final String text;
  private final boolean raw;
  private int position;
  private int number = 1;

  /**
   * @param raw as Docker reads it: quotes, comments and {@code $} belong to the value
   */
  public EnvText(String text, boolean raw) {
    this.text = text;
    this.raw = raw;
    Matcher skipped = SKIPPED.matcher(text);
    Matcher key = (raw ? RAW_KEY : KEY).matcher(text);
    while (position < text.length()) {
      if (skipped.region(position, text.length()).lookingAt()) {
        moveTo(skipped.end());
      } else if (!key.region(position, text.length()).lookingAt() || !parseLine(key)) {
        return;
      }
    }
  }

  public static String template(String literal) {
    return literal.replace("$", "$$");
  }

  public static String literal(String template) {
    return template.replace("$$", "$");
  }

  public String text() {
    return text;
  }

  public List<Line> lines() {
    return Collections.unmodifiableList(lines);
  }

  /** The number of the first line that cannot be read. */
  public Optional<Integer> firstError() {
    return position < text.length() ? Optional.of(number) : Optional.empty();
  }

  /** The last line of a name wins. */
  public Map<String, String> values() {
    Map<String, String> values = new LinkedHashMap<>();
    lines.forEach(line -> values.put(line.name(), line.value()));
    return values;
  }

  /** Returns the text with just these values. Comments, order and unchanged lines stay. */
  public String with(Map<String, String> wanted) {
    Map<String, String> old = values();
    Map<String, String> added = new LinkedHashMap<>(wanted);
    added.keySet().removeAll(old.keySet());
    StringBuilder out = new StringBuilder();
    int from = 0;
    for (Line line : lines) {
      String value = wanted.get(line.name());
      out.append(text, from, line.start());
      from = line.end();
      if (value == null) {
        from += text.startsWith("\n", from) ? 1 : 0;
      } else {
        add(references(value), added, out);
        out.append(
            value.equals(old.get(line.name()))
                ? text.substring(line.start(), line.end())
                : rewritten(line, value));
      }
    }
    out.append(text, from, text.length());
    if (!added.isEmpty() && !out.isEmpty() && out.charAt(out.length() - 1) != '\n') {
      out.append('\n');
    }
    add(List.copyOf(added.keySet()), added, out);
    return out.toString();
  }

  /** The names of the variables that a template may refer to. */
  public static List<String> references(String template) {
    return Pattern.compile("\\$\\{?([A-Za-z_]\\w*+)")
        .matcher(template.replace("$$", ""))
        .results()
        .map(found -> found.group(1))
        .toList();
  }

  /** What follows the old value on its line must not become a part of the new one. */
  private String rewritten(Line line, String value) {
    Matcher export = EXPORT.matcher(text).region(line.start(), line.end());
    String written =
        (!raw && export.lookingAt() ? export.group() : "") + format(line.name(), value);
    Matcher rest = LINE_END.matcher(text).region(line.end(), text.length());
    if (!rest.lookingAt() || (rest.group(1) != null && value.equals(BARE))) {
      return written + "\n";
    }
    return rest.group(1) != null && value.isEmpty() ? written + "''" : written;
  }

  /** Writes those that are new, each below the new ones that it refers to. */
  private void add(List<String> names, Map<String, String> added, StringBuilder out) {
    Deque<String> next = new ArrayDeque<>(names);
    Set<String> opened = new HashSet<>();
    while (!next.isEmpty()) {
      String name = next.pop();
      String value = added.get(name);
      if (value != null && opened.add(name)) {
        next.push(name);
        references(value).stream().filter(other -> !opened.contains(other)).forEach(next::push);
      } else if (value != null) {
        added.remove(name);
        out.append(format(name, value)).append('\n');
      }
    }
  }

  private String format(String name, String value) {
    if (value.equals(BARE)) {
      return name;
    }
    if (raw) {
      return name + "=" + literal(value);
    }
    if (value.matches("[\\w@%+=:,./${}-]*") && !value.contains("$$")) {
      return name + "=" + value;
    }
    // Other programs that read the file do not know $$, but they know single quotes.
    return value.replace("$$", "").matches("[^$'\\\\\r\n\0]*")
        ? name + "='" + literal(value) + "'"
        : name
            + "=\""
            + value
                .replaceAll("[\\\\\"]", "\\\\$0")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\0", "\\0000")
            + '"';
  }

  private boolean parseLine(Matcher key) {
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
      value = raw ? template(rest) : rest.split(" #", 2)[0].stripTrailing();
    } else if (end < text.length()) {
      value = unquote(text.substring(start + 1, end++), terminator);
    } else {
      return false;
    }
    lines.add(
        new Line(
            key.group(1),
            key.group(2) == null ? BARE : value,
            number,
            position,
            raw || quoted ? end : start + value.length()));
    moveTo(end);
    return true;
  }

  private static String unquote(String value, char quote) {
    return quote == '\''
        ? template(value.replace("\\'", "'"))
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
      number += text.charAt(position) == '\n' ? 1 : 0;
    }
  }
}
