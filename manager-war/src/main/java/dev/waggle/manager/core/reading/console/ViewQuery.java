package dev.waggle.manager.core.reading.console;

import static dev.waggle.manager.core.state.decision.RejectedException.badParameter;

import dev.waggle.manager.core.reading.health.NodeHealth;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.Printable;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects a view and its rows. Equal queries have equal answers.
 *
 * @param id the id or name of the object, in a view of one object; otherwise empty
 * @param text the search text in lower case; empty matches all
 * @param states the health values to include
 * @param earlier whether to include a slot's earlier tasks
 * @param sort one of the view's sort keys; empty if it has none
 */
public record ViewQuery(
    ViewKind kind,
    String id,
    String text,
    Optional<String> service,
    Optional<String> node,
    Optional<String> stack,
    Optional<Long> slot,
    Set<Health> states,
    boolean earlier,
    String sort,
    boolean reversed,
    int page,
    int limit) {
  public static final int LARGEST_LIMIT = 500;

  private static final int LONGEST_VALUE = 256;
  private static final List<String> PARAMETERS =
      List.of("q", "service", "node", "stack", "slot", "state", "sort", "page", "limit");

  /**
   * @param path below {@code /view/}, such as {@code services/web}
   * @throws RejectedException if there is no such view, or a parameter is wrong
   */
  public static ViewQuery parse(String path, Map<String, List<String>> parameters) {
    String[] parts = path.split("/", 2);
    String id = parts.length > 1 ? parts[1] : "";
    ViewKind kind = kind(id.isEmpty() ? parts[0] : parts[0] + "/{id}", path);
    Map<String, String> given = singleValues(parameters);
    String sort = given.getOrDefault("sort", kind.sorts().stream().findFirst().orElse(""));
    String key = sort.startsWith("-") ? sort.substring(1) : sort;
    if (!kind.sorts().isEmpty() && !kind.sorts().contains(key)) {
      throw invalid("sort", sort, "use one of " + String.join(", ", kind.sorts()));
    }
    String state = given.getOrDefault("state", "");
    return new ViewQuery(
        kind,
        id,
        given.getOrDefault("q", "").strip().toLowerCase(Locale.ROOT),
        Optional.ofNullable(given.get("service")),
        Optional.ofNullable(given.get("node")),
        Optional.ofNullable(given.get("stack")),
        number(given, "slot", 0, Integer.MAX_VALUE).map(Long::valueOf),
        states(state),
        state.equals("all"),
        key,
        !key.equals(sort),
        number(given, "page", 1, Integer.MAX_VALUE).orElse(1),
        number(given, "limit", 1, LARGEST_LIMIT).orElse(kind.limit()));
  }

  private static ViewKind kind(String pattern, String path) {
    return Stream.of(ViewKind.values())
        .filter(kind -> kind.path().equals(pattern))
        .findFirst()
        .orElseThrow(() -> new RejectedException(Rejection.notFound("view", Texts.cut(path))));
  }

  private static Map<String, String> singleValues(Map<String, List<String>> parameters) {
    Map<String, String> given = new HashMap<>();
    new TreeMap<>(parameters)
        .forEach((name, values) -> {
          if (!PARAMETERS.contains(name)) {
            throw badParameter(
                "unknown parameter " + Texts.cut(name) + ": use " + String.join(", ", PARAMETERS));
          }
          for (String value : values) {
            if (value.length() > LONGEST_VALUE) {
              throw invalid(name, value, "use at most " + LONGEST_VALUE + " characters");
            }
            if (!value.isEmpty() && given.put(name, value) != null) {
              throw badParameter("parameter " + name + " is repeated: give it once");
            }
          }
        });
    return given;
  }

  private static Set<Health> states(String word) {
    Set<Health> states =
        Stream.of(Health.values())
            .filter(health ->
                switch (word) {
                  case "", "all" -> true;
                  case "trouble" -> !health.isAsWanted();
                  default -> health.apiName().equals(word);
                })
            .collect(Collectors.toUnmodifiableSet());
    if (states.isEmpty()) {
      throw invalid("state", word, "use one of bad, warn, busy, ok, idle, trouble, all");
    }
    return states;
  }

  private static Optional<Integer> number(
      Map<String, String> given, String name, int min, int max) {
    return Optional.ofNullable(given.get(name))
        .map(text -> {
          long number = text.matches("[0-9]{1,10}") ? Long.parseLong(text) : -1;
          if (number < min || number > max) {
            throw invalid(name, text, "use a number from " + min + " to " + max);
          }
          return (int) number;
        });
  }

  private static RejectedException invalid(String name, String value, String advice) {
    return badParameter(
        "invalid value for " + name + ": " + Printable.cut(value, 40) + ": " + advice);
  }

  /** Whether the text begins the id or is in one of the names. */
  boolean matchesText(String objectId, String... names) {
    return text.isEmpty()
        || objectId.startsWith(text)
        || Stream.of(names).anyMatch(name -> name.toLowerCase(Locale.ROOT).contains(text));
  }

  boolean matchesText(NodeHealth node) {
    return matchesText(node.node().key(), node.name(), node.node().status().addr().orElse(""))
        || node.labels().anyMatch(label -> matchesText("", label));
  }

  boolean matchesHealth(Health health) {
    return states.contains(health);
  }

  boolean matchesStack(Optional<String> ofRow) {
    return stack.isEmpty() || stack.equals(ofRow);
  }
}
