package dev.waggle.compose.tree;

import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Writes maps, lists and scalars as YAML from which all parsers infer the same types. */
public final class YamlText {
  private static final Pattern PLAIN =
      Pattern.compile(
          "(?!(?i:y|n|yes|no|on|off|true|false|null)$)([A-Za-z_/]|\\.+/)[\\w./:@=+ -]*+(?<![: ])");
  private static final Pattern ESCAPED =
      Pattern.compile("[\"\\\\\\p{Cc}\\p{Cs}\\p{Zl}\\p{Zp}\\uFEFF\\uFFFE\\uFFFF]");

  private YamlText() {}

  /** Returns YAML. Escapes {@code $} only in a {@link Node}, so that it reloads unchanged. */
  public static String of(@Nullable Object value) {
    StringBuilder out = new StringBuilder();
    write(out, value instanceof Node node ? plain(node) : value, "", "", "");
    return out.append('\n').toString();
  }

  private static @Nullable Object plain(Node node) {
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    node.children().forEach(child -> map.put(child.name(), plain(child)));
    return switch (node.kind()) {
      case MAP -> map;
      case LIST -> map.values();
      case NULL -> null;
      case TEXT -> node.text().replace("$", "$$");
      default -> node;
    };
  }

  private static void write(
      StringBuilder out,
      @Nullable Object value,
      String indent,
      String beforeBlock,
      String beforeScalar) {
    String separator = beforeBlock;
    String childIndent = indent + "  ";
    if (value instanceof Map<?, ?> map && !map.isEmpty()) {
      for (Map.Entry<?, ?> entry : map.entrySet()) {
        out.append(separator).append(quoted(String.valueOf(entry.getKey()))).append(':');
        write(out, entry.getValue(), childIndent, "\n" + childIndent, " ");
        separator = "\n" + indent;
      }
    } else if (value instanceof Collection<?> list && !list.isEmpty()) {
      for (Object item : list) {
        write(out.append(separator).append('-'), item, childIndent, " ", " ");
        separator = "\n" + indent;
      }
    } else if (value instanceof String text) {
      out.append(beforeScalar).append(quoted(text));
    } else {
      out.append(beforeScalar).append(value instanceof Node node ? node.raw() : value);
    }
  }

  private static String quoted(String text) {
    if (PLAIN.matcher(text).matches() && !text.contains(": ")) {
      return text;
    }
    return '"' + ESCAPED.matcher(text).replaceAll(found -> "\\\\" + escape(found.group())) + '"';
  }

  private static String escape(String character) {
    return switch (character) {
      case "\n" -> "n";
      case "\t" -> "t";
      case "\"", "\\" -> Matcher.quoteReplacement(character);
      default -> "u" + HexFormat.of().toHexDigits(character.charAt(0));
    };
  }
}
