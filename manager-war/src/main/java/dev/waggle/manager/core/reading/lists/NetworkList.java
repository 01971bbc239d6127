package dev.waggle.manager.core.reading.lists;

import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.api.NetworkInspect;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The filters of {@code GET /networks}, for networks of the swarm. */
public final class NetworkList {
  private static final Set<String> KEYS =
      Set.of("dangling", "driver", "id", "label", "name", "scope", "type");
  private static final Set<String> YES = Set.of("1", "true");

  private NetworkList() {}

  /**
   * Filters the networks. As in Docker, name and id are regular expressions that match anywhere.
   *
   * @param unused evaluated only for the filter {@code dangling}
   */
  public static Verdict<List<NetworkInspect>> of(
      List<NetworkInspect> networks,
      Map<String, List<String>> filters,
      Predicate<NetworkInspect> unused) {
    FilteredList list = new FilteredList(filters);
    Optional<Rejection> refusal = list.unknownKey(KEYS).or(() -> badValue(list));
    List<NetworkInspect> listed = list.any("type", "custom"::equals) ? networks : List.of();
    return refusal.isPresent()
        ? Verdict.refused(refusal.get())
        : Verdict.accepted(
            listed.stream()
                .filter(network -> list.any("scope", network.scope()::equals))
                .filter(network -> list.any("driver", network.driver()::equals))
                .filter(network -> list.exactLabels("label", network.labels().orElse(Map.of())))
                .filter(
                    network -> list.any("name", regex -> BoundedMatch.finds(regex, network.name())))
                .filter(network -> list.any("id", regex -> BoundedMatch.finds(regex, network.id())))
                .filter(network ->
                    list.any("dangling", word -> YES.contains(word) == unused.test(network)))
                .toList());
  }

  private static Optional<Rejection> badValue(FilteredList list) {
    if (list.values("dangling").size() > 1) {
      return Optional.of(
          Rejection.badParameter("got more than one value for filter key \"dangling\""));
    }
    if (!list.any("dangling", Set.of("1", "true", "0", "false")::contains)) {
      return Optional.of(
          Rejection.badParameter(
              "invalid value for filter 'dangling', must be \"true\" (or \"1\"), or \"false\" (or \"0\")"));
    }
    return list.values("type").stream()
        .filter(type -> !type.equals("custom") && !type.equals("builtin"))
        .findFirst()
        .map(type -> Rejection.badParameter("invalid filter: 'type'='" + type + "'"));
  }
}
