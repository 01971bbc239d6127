package dev.waggle.manager.core.reading.usage;

import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.usage.Measure;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A query for resource usage. An empty list or text matches everything.
 *
 * @param show the parts of the answer
 * @param sort the measure to sort by; empty to sort by name
 * @param limit the maximum number of rows in each list
 */
public record UsageQuery(
    List<String> services,
    List<String> nodes,
    String stack,
    List<String> show,
    Optional<Measure> sort,
    int limit) {
  private static final int MAX_NAMES = 100;
  private static final int DEFAULT_ROWS = 100;
  private static final int MAX_ROWS = 500;

  /**
   * @throws RejectedException 400 for a wrong value
   */
  public static UsageQuery of(Map<String, List<String>> parameters) {
    UnaryOperator<String> text =
        name -> String.join(",", parameters.getOrDefault(name, List.of())).strip();
    List<String> show = words("show", text.apply("show").toLowerCase(Locale.ROOT));
    require(
        List.of("services", "nodes", "tasks", "charts").containsAll(show),
        "show",
        "list any of services, nodes, tasks and charts");
    String sort = text.apply("sort").toLowerCase(Locale.ROOT);
    require(sort.matches("|cpu|memory|name"), "sort", "use cpu, memory or name");
    String limit =
        text.apply("limit").isEmpty() ? Integer.toString(DEFAULT_ROWS) : text.apply("limit");
    require(
        limit.matches("[1-9]\\d{0,2}") && Integer.parseInt(limit) <= MAX_ROWS,
        "limit",
        "use a number from 1 to " + MAX_ROWS);
    return new UsageQuery(
        words("service", text.apply("service")),
        words("node", text.apply("node")),
        text.apply("stack"),
        show.stream().allMatch("charts"::equals)
            ? Stream.concat(show.stream(), Stream.of("services", "nodes")).toList()
            : show,
        sort.equals("name")
            ? Optional.empty()
            : Optional.of(sort.equals("memory") ? Measure.MEMORY : Measure.CPU),
        Integer.parseInt(limit));
  }

  private static List<String> words(String name, String text) {
    List<String> words =
        Stream.of(text.split(",", -1)).map(String::strip).filter(word -> !word.isEmpty()).toList();
    require(words.size() <= MAX_NAMES, name, "list at most " + MAX_NAMES);
    return words;
  }

  private static void require(boolean condition, String name, String advice) {
    if (!condition) {
      throw RejectedException.badParameter("invalid " + name + ": " + advice);
    }
  }
}
