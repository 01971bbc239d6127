package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.NodeHealth;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.model.id.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Shows where tasks run: a row for each node, with a chip (badge) for each service on it.
 *
 * @param services the service names offered for highlighting
 */
public record TopologyView(
    long index, Frame frame, List<String> services, Window window, List<Row> rows)
    implements ViewAnswer {
  private static final int MAX_CHOICES = 200;

  /** The chip budget of a page, divided among its rows to keep the response small. */
  private static final int PAGE_CHIPS = 360;

  private static final int MIN_CHIPS = 3;
  private static final int MAX_CHIPS = 40;

  /**
   * One node.
   *
   * @param recipes a chip for each recipe's stack, instead of those of its services that are well
   */
  public record Row(
      String id,
      String name,
      Health health,
      String role,
      String state,
      Amount cpu,
      Amount memory,
      int tasks,
      List<Chip> chips,
      int moreChips,
      List<Chip> recipes) {}

  /**
   * The tasks of one service on a node.
   *
   * @param chosen present if the query names the service or its stack
   */
  public record Chip(String name, int count, Health health, Optional<Boolean> chosen) {}

  static TopologyView of(SwarmHealth swarmHealth, ViewQuery query) {
    Optional<ServiceHealth> named = query.service().map(swarmHealth::service);
    Optional<NodeId> only = query.node().map(swarmHealth::node);
    Predicate<ServiceHealth> chosen =
        service ->
            named.filter(service::equals).isPresent()
                || (query.stack().isPresent() && query.matchesStack(service.stack()));
    Window.Page<NodeHealth> page =
        Window.paginate(
            query,
            swarmHealth.nodes(),
            node ->
                query.matchesText(node)
                    && query.matchesHealth(node.health())
                    && only.map(node.node().id()::equals).orElse(true),
            query.sort().equals("name")
                ? Comparator.comparing(NodeHealth::name)
                : Comparator.comparing(NodeHealth::health));
    int max = Math.clamp(PAGE_CHIPS / Math.max(1, page.elements().size()), MIN_CHIPS, MAX_CHIPS);
    return new TopologyView(
        swarmHealth.index(),
        swarmHealth.frame(),
        swarmHealth.services().stream().limit(MAX_CHOICES).map(ServiceHealth::name).toList(),
        page.window(),
        page.rows(node -> row(swarmHealth, node, chosen, max)));
  }

  private static Row row(
      SwarmHealth swarmHealth, NodeHealth node, Predicate<ServiceHealth> chosen, int max) {
    List<SwarmHealth.Placed> all = swarmHealth.placedOn(node.node().id());
    Predicate<SwarmHealth.Placed> folded =
        one ->
            one.service().isRecipe()
                && one.service().withSites().isAsWanted()
                && !chosen.test(one.service());
    List<Chip> chips =
        chips(all.stream().filter(folded.negate()).toList(), ServiceHealth::name, chosen);
    return new Row(
        node.node().key(),
        node.name(),
        node.health(),
        node.role(),
        node.state(),
        Amount.cpu(node, swarmHealth.checks()),
        Amount.memory(node, swarmHealth.checks()),
        all.size(),
        chips.stream().limit(max).toList(),
        Math.max(0, chips.size() - max),
        chips(all.stream().filter(folded).toList(), one -> one.stack().orElseThrow(), chosen));
  }

  private static List<Chip> chips(
      List<SwarmHealth.Placed> tasks,
      Function<ServiceHealth, String> name,
      Predicate<ServiceHealth> chosen) {
    Map<String, Chip> chips = new TreeMap<>();
    for (SwarmHealth.Placed placed : tasks) {
      ServiceHealth service = placed.service();
      chips.merge(
          name.apply(service),
          new Chip(
              name.apply(service),
              1,
              placed.attempt().health(),
              chosen.test(service) ? Optional.of(true) : Optional.empty()),
          (one, other) ->
              new Chip(
                  one.name(), one.count() + 1, one.health().orWorse(other.health()), one.chosen()));
    }
    return chips.values().stream()
        .sorted(
            Comparator.<Chip, Boolean>comparing(chip -> chip.chosen().isEmpty())
                .thenComparing(chip -> !chip.health().isProblem()))
        .toList();
  }
}
