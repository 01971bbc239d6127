package dev.waggle.manager.core.view.survey;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.RetainedSpec;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.ContainerSpec;
import dev.waggle.model.spec.TaskSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** Users' texts as views show them: short, and without what a viewer must not read. */
public final class Texts {
  static final int LONGEST = 200;

  private static final String STACK = "com.docker.stack.namespace";
  private static final String MORE = "…";

  /** Shorter values, such as {@code true} or a port, are in errors by chance. */
  private static final int SHORTEST_HIDDEN = 6;

  private Texts() {}

  public static String cut(String text) {
    return cut(text, LONGEST);
  }

  public static String cut(String text, int longest) {
    if (text.length() <= longest) {
      return text;
    }
    int end = longest - MORE.length();
    return text.substring(0, Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end)
        + MORE;
  }

  static String sentence(String text) {
    return text.endsWith(".") || text.endsWith(MORE) ? text : text + ".";
  }

  /** The one label whose value is shown. */
  static Optional<String> stack(Map<String, String> labels) {
    return Optional.ofNullable(labels.get(STACK)).filter(name -> !name.isEmpty()).map(Texts::cut);
  }

  /** The first names of a set of labels or variables, sorted. */
  public static List<String> names(Stream<String> names, int most) {
    return names.distinct().sorted().limit(most).map(Texts::cut).toList();
  }

  /** Without its digest, unless nothing else names it. */
  public static String image(TaskSpec task) {
    String image = task.containerOrEmpty().imageOrEmpty();
    int digest = image.indexOf('@');
    return cut(digest > 0 ? image.substring(0, digest) : image);
  }

  public static String name(Node node) {
    return node.hostname().isEmpty() ? node.id().value() : cut(node.hostname());
  }

  /**
   * A task's error. Engines and templates quote what they could not use, so the spec's variables,
   * arguments and label values are taken out.
   */
  public static Optional<String> error(ClusterState state, Task task) {
    return task.status()
        .err()
        .filter(text -> !text.isEmpty())
        .map(text -> cut(state.specOf(task).map(spec -> hidden(text, spec)).orElse(text)));
  }

  private static String hidden(String error, RetainedSpec spec) {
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
