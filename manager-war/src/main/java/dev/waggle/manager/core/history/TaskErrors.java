package dev.waggle.manager.core.history;

import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.spec.ContainerSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Engines and templates quote what they could not use, and that may be a password. */
public final class TaskErrors {
  private static final String STACK = "com.docker.stack.namespace";
  private static final String MORE = "…";

  /** Shorter values, such as {@code true} or a port, are in errors by chance. */
  private static final int SHORTEST_HIDDEN = 6;

  private TaskErrors() {}

  /** The error without the spec's variables, arguments and label values. */
  public static String hidden(String error, RetainedSpec spec) {
    // A template's error has the variable escaped, and parts of it: no search would find those.
    if (error.contains("expanding env")) {
      return "the template in an environment variable cannot be expanded";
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
    return text;
  }
}
