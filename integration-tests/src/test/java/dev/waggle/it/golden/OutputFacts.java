package dev.waggle.it.golden;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the client of a call showed: exit code, stdout and stderr, or the result of docker-py. */
final class OutputFacts {
  private static final Pattern BAR =
      Pattern.compile(
          "(overall progress|job progress|active tasks|verify|rollback|\\d+/\\d+|[a-z0-9]{12}|desired root digest| +rotated \\w+ certificates):( .*|)");
  private static final Pattern TASKS = Pattern.compile("docker (service|stack|node) ps.*");
  private static final Pattern ANY_ORDER =
      Pattern.compile("docker (\\w+ (ls|ps)|stack (deploy|rm)).*");

  private final Facts facts;

  OutputFacts(Facts facts) {
    this.facts = facts;
  }

  void read(JsonNode call) {
    if (call.has("returned")) {
      facts.add("returned", Masks.on(call.get("returned").asText()));
      facts.add("raised", Masks.on(call.get("raised").asText()));
    }
    if (call.has("cli")) {
      JsonNode cli = call.get("cli");
      facts.add("exit", cli.get("exit_code").asText());
      for (String stream : List.of("stdout", "stderr", "terminal")) {
        String text = cli.path(stream).asText();
        facts.put(stream, json(text).orElseGet(() -> lines(cli.get("command").asText(), text)));
      }
    }
  }

  /** Returns one line per value, or empty if the text is not JSON. */
  private static Optional<List<String>> json(String text) {
    if (!text.startsWith("[") && !text.startsWith("{")) {
      return Optional.empty();
    }
    List<String> lines = new ArrayList<>();
    try (var parser = Calls.JSON.createParser(text)) {
      while (parser.nextToken() != null) {
        values("", parser.readValueAsTree(), lines);
      }
    } catch (IOException _) {
      return Optional.empty();
    }
    return Optional.of(lines.stream().sorted().toList());
  }

  private static void values(String path, JsonNode json, List<String> lines) {
    if (json.isIntegralNumber() && path.matches(".*\\.(Index|PID|time|timeNano)")) {
      lines.add(path + " <number>");
    } else if (json.isEmpty()) {
      lines.add(
          path
              + " "
              + Calls.rewritten(json, Masks::on)
                  .toString()
                  .replaceFirst("^3[0-2]\\d{3}$", "<chosen port>"));
    } else if (json.isObject()) {
      json.properties()
          .forEach(field -> values(path + "." + Masks.on(field.getKey()), field.getValue(), lines));
    } else {
      json.forEach(element -> values(path + "[]", element, lines));
    }
  }

  private static List<String> lines(String command, String text) {
    boolean progress =
        text.contains("progress: ")
            || text.contains("active tasks: ")
            || text.contains("root digest: ");
    Stream<String> lines =
        Masks.on(progress ? lastOfEachBar(text) : text)
            .lines()
            .map(line -> line.replaceAll("(?<=\\S) {2,}", "  ").stripTrailing());
    if (TASKS.matcher(command).matches()) {
      // Random ids break ties among nodes and slots. Mask both, unless a node was queried.
      boolean ofNode = command.contains("node");
      lines =
          lines
              .map(line -> line.replaceFirst("( \\w+|>)\\.\\d+  ", "$1.<slot>  "))
              .map(line -> ofNode ? line : line.replaceFirst("  rec\\d  ", "  <node>  "));
    } else if (command.startsWith("docker service logs")) {
      lines = lines.map(line -> line.replaceFirst("@rec\\d", "@<node>"));
      return lines
          .sorted(Comparator.comparing(line -> line.substring(0, line.indexOf('|') + 1)))
          .toList(); // keeps the order within each task
    }
    return (ANY_ORDER.matcher(command).matches() ? lines.sorted() : lines).toList();
  }

  /** Keeps the last state of each progress bar. The earlier ones depend on timing. */
  private static String lastOfEachBar(String text) {
    Map<String, String> bars = new TreeMap<>();
    List<String> lines = new ArrayList<>();
    for (String line : text.replaceAll("\u001b\\[\\d*[ABK]", "").split("[\r\n]+")) {
      Matcher bar = BAR.matcher(line);
      if (bar.matches()) {
        bars.put(
            bar.group(1),
            line.replaceFirst("^\\d+/", "<slot>/").replaceFirst("^[a-z0-9]{12}:", "<node>:"));
      } else {
        lines.add(line);
      }
    }
    lines.addAll(new TreeSet<>(bars.values()));
    return String.join("\n", lines);
  }
}
