package dev.waggle.agent.adapter.mesh;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.core.mesh.MeshDevices;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.agent.os.Programs;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Caches the output of {@code ip} during one reconciliation. Starting a process costs far more than
 * a listing, so one process lists everything. A change clears the cache.
 */
final class IpListings {
  /** A listing, with the options that it needs when it runs on its own. */
  enum Query {
    ADDRESSES("-4", "address show type bridge"),
    /** Numeric output, because an operator may have named the routing tables. */
    ROUTES("-N -4", "route show table all proto " + MeshDevices.ROUTES),
    RULES("-N -d -4", "rule show"),
    NEIGHBOURS("-4", "neigh show nud permanent"),
    BRIDGES("-d", "link show type bridge"),
    VETHS("-d", "link show type veth");

    private final String options;
    private final String subcommand;

    Query(String options, String subcommand) {
      this.options = options;
      this.subcommand = subcommand;
    }

    String forIpv6() {
      return command().replace("-4", "-6");
    }

    String command() {
      return "ip -j " + options + " " + subcommand;
    }
  }

  private final Map<Query, JsonNode> cache = new EnumMap<>(Query.class);

  /**
   * Runs all queries in one batch. If that fails, each runs alone later and reports its own error.
   *
   * @param withNeighbours whether to list neighbour entries too, which is slow for a large table
   */
  static IpListings ofAll(boolean withNeighbours) {
    List<Query> queries =
        Stream.of(Query.values()).filter(one -> withNeighbours || one != Query.NEIGHBOURS).toList();
    Programs.ExitResult result =
        Programs.run(
            "ip -j -N -d -4 -batch -",
            queries.stream().map(one -> one.subcommand + "\n").collect(Collectors.joining()));
    List<JsonNode> answers = new ArrayList<>();
    try {
      result.parse(json -> {
        while (json.nextToken() != null) {
          answers.add(json.readValueAsTree());
        }
      });
    } catch (NetworkFailure _) {
      return new IpListings();
    }
    IpListings all = new IpListings();
    for (int i = 0; i < queries.size() && answers.size() == queries.size(); i++) {
      all.cache.put(queries.get(i), answers.get(i));
    }
    return all;
  }

  JsonNode of(Query query) {
    return cached(query).orElseGet(() -> Programs.run(query.command()).json());
  }

  Optional<JsonNode> cached(Query query) {
    return Optional.ofNullable(cache.get(query));
  }

  /** Runs all steps of {@code ip} or {@code bridge}; returns why one has failed. */
  Optional<String> change(String program, List<String> steps) {
    if (steps.isEmpty()) {
      return Optional.empty();
    }
    cache.clear();
    Programs.ExitResult result =
        Programs.run(program + " -force -batch -", String.join("\n", steps) + "\n");
    Matcher line = Pattern.compile("Command failed -:([0-9]+)").matcher(result.err());
    String step = line.find() ? " (" + steps.get(Integer.parseInt(line.group(1)) - 1) + ")" : "";
    return result.succeeded() ? Optional.empty() : Optional.of(result.errorLine() + step);
  }
}
