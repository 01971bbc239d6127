package dev.waggle.cli.top;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Failure;
import dev.waggle.protocol.Paths;
import java.net.URLEncoder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The words after {@code waggle top}, checked. */
final class TopLine {
  static final int MOST_ROWS = 500;

  boolean json;
  boolean watch;
  Optional<String> dataDirectory = Optional.empty();
  private final Map<String, String> query = new TreeMap<>();

  TopLine(List<String> words) throws Failure {
    Deque<String> rest = new ArrayDeque<>(words);
    while (!rest.isEmpty()) {
      String word = rest.pop();
      if (word.equals("--json")) {
        json = true;
      } else if (word.equals("--watch")) {
        watch = true;
      } else if (word.startsWith("-")) {
        String[] parts = word.split("=", 2);
        option(parts[0], parts.length > 1 ? parts[1] : rest.isEmpty() ? "" : rest.pop());
      } else if (word.isBlank()) {
        throw usage("the name of a service is empty");
      } else {
        choose("service", word);
      }
    }
    // A node's row counts the whole machine, which says little about one service or stack.
    boolean nodes = query.containsKey("node") || !(showsTasks() || query.containsKey("stack"));
    query.put("show", "services" + (nodes ? ",nodes" : "") + (showsTasks() ? ",tasks" : ""));
  }

  private void option(String name, String value) throws Failure {
    switch (name) {
      case "--node" -> choose("node", given(name, value));
      case "--data-dir" -> dataDirectory = Optional.of(given(name, value));
      case "--stack" -> choose("stack", given(name, value));
      case "--sort" -> {
        require(value.matches("cpu|memory|name"), "--sort needs cpu, memory or name");
        query.put("sort", value);
      }
      case "--limit" -> {
        require(
            value.matches("[1-9]\\d{0,2}") && Integer.parseInt(value) <= MOST_ROWS,
            "--limit needs a number from 1 to " + MOST_ROWS);
        query.put("limit", value);
      }
      case "--json", "--watch" -> throw usage(name + " takes no value");
      case "--format" -> throw usage("top has no option --format: use --json");
      default -> throw usage("top has no option " + name);
    }
  }

  /** The leader would pass over a misspelt name in a list. */
  private void choose(String kind, String name) throws Failure {
    require(!name.contains(",") && query.put(kind, name) == null, "name only one " + kind);
  }

  private static String given(String name, String value) throws Failure {
    require(!value.isBlank() && !value.startsWith("--"), name + " needs a value");
    return value;
  }

  private static void require(boolean holds, String otherwise) throws Failure {
    if (!holds) {
      throw usage(otherwise);
    }
  }

  private static Failure usage(String line) {
    return new Failure(2, line + " (see: waggle help top)");
  }

  boolean showsTasks() {
    return query.containsKey("service") || query.containsKey("node");
  }

  String path() {
    return query.entrySet().stream()
        .map(part -> part.getKey() + "=" + URLEncoder.encode(part.getValue(), UTF_8))
        .collect(Collectors.joining("&", Paths.USAGE + "?", ""));
  }
}
