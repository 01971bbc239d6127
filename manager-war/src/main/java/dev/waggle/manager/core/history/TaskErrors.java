package dev.waggle.manager.core.history;

import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.spec.ContainerSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Engines and templates quote what they could not use, and that may be a password. */
public final class TaskErrors {
  private static final String STACK = "com.docker.stack.namespace";
  private static final String MORE = "…";

  /** Shorter values, such as {@code true} or a port, are in errors by chance. */
  private static final int SHORTEST_HIDDEN = 6;

  private static final String TEMPLATE = "expanding env";
  private static final String BAD_TEMPLATE =
      "the template in an environment variable cannot be expanded";

  /** A string as Go quotes it. A row may be cut before its end. */
  private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.?)*+(?:\"|$)");

  /** Go's {@code exec: "x": stat x: no such file} repeats the command without quotes. */
  private static final Pattern STAT = Pattern.compile("(?s)(\": stat ).*(: [^:]*)$");

  private TaskErrors() {}

  /**
   * The row without all that its message quotes. Earlier versions have recorded errors as they
   * came, and the spec that would tell what to hide is gone.
   */
  public static HistoryRow unquoted(HistoryRow row) {
    return row.type().equals("task")
        ? row.withFacts(row.facts().withMessage(row.facts().message().map(TaskErrors::unquoted)))
        : row;
  }

  private static String unquoted(String message) {
    if (message.contains(TEMPLATE)) {
      String status = message.substring(0, message.indexOf(TEMPLATE));
      return status.substring(0, status.indexOf(':') + 1) + " " + BAD_TEMPLATE;
    }
    String text = STAT.matcher(message).replaceFirst("$1" + MORE + "$2");
    return QUOTED.matcher(text).replaceAll('"' + MORE + '"');
  }

  /** The error without the spec's variables, arguments and label values. */
  public static String hidden(String error, RetainedSpec spec) {
    // A template's error has the variable escaped, and parts of it: no search would find those.
    if (error.contains(TEMPLATE)) {
      return BAD_TEMPLATE;
    }
    ContainerSpec container = spec.taskTemplate().containerOrEmpty();
    List<String> values =
        Stream.of(
                container.env().orElse(List.of()).stream()
                    .filter(variable -> variable.contains("="))
                    .map(variable -> variable.substring(variable.indexOf('=') + 1)),
                container.command().orElse(List.of()).stream(),
                container.args().orElse(List.of()).stream(),
                container.labels().orElse(Map.of()).values().stream(),
                spec.serviceLabels().values().stream())
            .flatMap(Function.identity())
            .filter(value -> value.length() >= SHORTEST_HIDDEN)
            .filter(value -> !container.imageOrEmpty().contains(value))
            .filter(value -> !value.equals(spec.serviceLabels().get(STACK)))
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
    String text = error;
    for (String value : values) {
      text = text.replace(value, MORE);
    }
    // Nor would a search find a value that has been escaped.
    return QUOTED
        .matcher(text)
        .replaceAll(quoted -> quoted.group().contains("\\") ? '"' + MORE + '"' : "$0");
  }
}
