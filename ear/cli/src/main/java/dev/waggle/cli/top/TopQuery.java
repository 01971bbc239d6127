package dev.waggle.cli.top;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Matches;
import dev.waggle.protocol.Paths;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options of {@code waggle top} that choose its rows. */
final class TopQuery {
  static final int MAX_ROWS = 500;

  /** Rejects comma-separated lists, because the leader would ignore a misspelt name in one. */
  private static final String NAME = "(?!--|\\s*$)[^,]+";

  @Parameters(arity = "0..1", paramLabel = "SERVICE")
  @Matches(regex = NAME, expected = "one service")
  Optional<String> service = Optional.empty();

  @Option(names = "--node", paramLabel = "NODE")
  @Matches(regex = NAME, expected = "one node")
  List<String> nodes = new ArrayList<>();

  @Option(names = "--stack", paramLabel = "NAME")
  @Matches(regex = NAME, expected = "one stack")
  List<String> stacks = new ArrayList<>();

  @Option(names = "--sort", paramLabel = "cpu|memory|name")
  Optional<String> sort = Optional.empty();

  @Option(names = "--limit", paramLabel = "N")
  @Matches(regex = "[1-9]\\d?|[1-4]\\d\\d|500", expected = "a number from 1 to 500")
  Optional<String> limit = Optional.empty();

  boolean showsTasks() {
    return service.isPresent() || !nodes.isEmpty();
  }

  String path() {
    Failure.require(nodes.size() < 2 && stacks.size() < 2, "name only one node and one stack");
    Map<String, String> query = new TreeMap<>();
    service.ifPresent(name -> query.put("service", name));
    nodes.forEach(name -> query.put("node", name));
    stacks.forEach(name -> query.put("stack", name));
    sort.ifPresent(key -> query.put("sort", key));
    limit.ifPresent(rows -> query.put("limit", rows));
    // A node's row counts the whole machine, which says little about one service or stack.
    boolean machines = !nodes.isEmpty() || (service.isEmpty() && stacks.isEmpty());
    query.put("show", "services" + (machines ? ",nodes" : "") + (showsTasks() ? ",tasks" : ""));
    return query.entrySet().stream()
        .map(part -> part.getKey() + "=" + URLEncoder.encode(part.getValue(), UTF_8))
        .collect(Collectors.joining("&", Paths.USAGE + "?", ""));
  }
}
