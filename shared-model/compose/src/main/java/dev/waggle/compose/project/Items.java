package dev.waggle.compose.project;

import dev.waggle.compose.tree.Budget;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.ProjectPaths;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Defines which items of a service's list are duplicates. The later replaces the earlier. */
final class Items {
  private static final Pattern PORT =
      Pattern.compile("(?:(?:(.{0,50}):)?([\\d-]{0,11}):)?([\\d-]{1,11})(?:/(\\w+))?");
  private static final Pattern RANGE =
      Pattern.compile("(.{0,50}:)?(\\d{1,5})-(\\d{1,5}):(\\d{1,5})-(\\d{1,5})(/\\w{1,4})?");
  private static final Pattern DRIVE = Pattern.compile("(?<=^|:)([A-Za-z]):(?=\\\\|/[^:]*+:/)");

  private Items() {}

  /** Returns the function that gives an item's key, or empty if the list allows duplicates. */
  static Optional<Function<Node, String>> identity(String list, Dialect rules) {
    boolean docker = rules == Dialect.DOCKER;
    return switch (list) {
      case "volumes", "devices" -> Optional.of(Items::target);
      case "ports" -> Optional.of(item -> docker ? port(item).get(1) : port(item).toString());
      case "secrets" ->
          Optional.of(item -> docker ? field(item, "source") : file(item, "/run/secrets/"));
      case "configs" -> Optional.of(item -> docker ? field(item, "source") : file(item, "/"));
      case "aliases",
          "cap_add",
          "cap_drop",
          "dns",
          "dns_opt",
          "dns_search",
          "env_file",
          "expose",
          "extra_hosts",
          "links",
          "profiles",
          "tmpfs" ->
          docker ? Optional.empty() : Optional.of(item -> field(item, "path"));
      default -> Optional.empty();
    };
  }

  /** Expands a port range to single ports, because an override can name one of them. */
  static List<Node> singlePorts(Node item, Budget budget) {
    Matcher range = RANGE.matcher(item.text());
    if (!range.matches()) {
      return List.of(item);
    }
    int[] bounds = IntStream.of(2, 3, 4, 5).map(i -> Integer.parseInt(range.group(i))).toArray();
    int span = bounds[1] - bounds[0];
    if (span < 0 || span != bounds[3] - bounds[2]) {
      return List.of(item);
    }
    budget.spend(item, span, 0);
    return IntStream.rangeClosed(0, span)
        .mapToObj(i ->
            item.withText(
                range.replaceFirst("$1\\" + (bounds[0] + i) + ":" + (bounds[2] + i) + "$6")))
        .toList();
  }

  /** Converts the mapping syntax of {@code extra_hosts} to the list syntax. */
  static List<Node> hosts(Node node, Budget budget) {
    List<Node> hosts = new ArrayList<>();
    for (Node host : node.entries()) {
      for (Node address : Forms.items(host)) {
        budget.spend(address, 0, host.name().length());
        hosts.add(address.withText(host.name() + ":" + address.text()));
      }
    }
    hosts.sort(Comparator.comparing(Node::text));
    return node.isMap() ? hosts : Forms.items(node);
  }

  private static String field(Node item, String key) {
    return item.get(key).orElse(item).text();
  }

  private static String file(Node item, String directory) {
    return ProjectPaths.resolve(directory, field(item, item.has("target") ? "target" : "source"));
  }

  static String target(Node item) {
    String[] parts = DRIVE.matcher(item.text()).replaceAll("$1").split(":", 3);
    return item.isMap()
        ? field(item, item.has("target") ? "target" : "source")
        : parts[Math.min(1, parts.length - 1)];
  }

  /** Address, published port, target and protocol; each empty at its default. */
  private static List<String> port(Node item) {
    Matcher match = PORT.matcher(item.text());
    Stream<String> parts =
        match.matches()
            ? Stream.of(1, 2, 3, 4).map(group -> Objects.toString(match.group(group), ""))
            : Stream.of("host_ip", "published", "target", "protocol").map(key -> field(item, key));
    return parts.map(part -> part.matches("(?i)0|0\\.0\\.0\\.0|tcp") ? "" : part).toList();
  }
}
