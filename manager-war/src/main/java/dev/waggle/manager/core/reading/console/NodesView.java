package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.NodeHealth;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Release;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.Platform;
import dev.waggle.model.spec.Resources;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The nodes, with what is reserved on each. */
public record NodesView(long index, Frame frame, String summary, Window window, List<Row> rows)
    implements ViewAnswer {
  private static final int MAX_LABELS = 8;
  private static final int MAX_PINS = 20;

  /**
   * One node.
   *
   * @param waggle its release, or "unknown" while a leader of 0.6 stores none; empty for the past
   * @param pins the volumes that are pinned to it
   */
  public record Row(
      String id,
      String name,
      long version,
      Health health,
      String role,
      String state,
      String availability,
      Optional<Boolean> reachable,
      Optional<String> address,
      Amount cpu,
      Amount memory,
      int tasks,
      Optional<String> waggle,
      Optional<String> engine,
      Optional<String> platform,
      List<String> labels,
      List<String> pins,
      int morePins,
      Optional<String> why,
      Optional<Instant> since) {}

  static NodesView of(SwarmHealth swarmHealth, ViewQuery query) {
    Optional<NodeId> only = query.node().map(swarmHealth::node);
    Optional<ServiceHealth> service = query.service().map(swarmHealth::service);
    Window.Page<NodeHealth> page =
        Window.paginate(
            query,
            swarmHealth.nodes(),
            node ->
                query.matchesText(node)
                    && query.matchesHealth(node.health())
                    && only.map(node.node().id()::equals).orElse(true)
                    && service.map(one -> swarmHealth.runsOn(one, node.node().id())).orElse(true),
            order(swarmHealth, query.sort()));
    return new NodesView(
        swarmHealth.index(),
        swarmHealth.frame(),
        summary(swarmHealth),
        page.window(),
        page.rows(node -> row(swarmHealth, node)));
  }

  private static Comparator<NodeHealth> order(SwarmHealth swarmHealth, String key) {
    return switch (key) {
      case "state" -> Comparator.comparing(NodeHealth::health);
      case "role" -> Comparator.comparing(NodeHealth::role);
      case "cpu" ->
          Comparator.comparingLong(
              node -> -Amount.reserved(node, swarmHealth.checks(), Resources::nanoCpusOrZero));
      case "memory" ->
          Comparator.comparingLong(
              node -> -Amount.reserved(node, swarmHealth.checks(), Resources::memoryBytesOrZero));
      case "tasks" ->
          Comparator.comparingInt(node -> -swarmHealth.placedOn(node.node().id()).size());
      default -> Comparator.comparing(NodeHealth::name);
    };
  }

  /** Returns a text such as "5 nodes, 1 Down". */
  private static String summary(SwarmHealth swarmHealth) {
    Map<String, Long> counts =
        swarmHealth.nodes().stream()
            .collect(Collectors.groupingBy(NodeHealth::state, TreeMap::new, Collectors.counting()));
    return Words.count(swarmHealth.nodes().size(), "node")
        + counts.entrySet().stream()
            .filter(count -> !count.getKey().equals(NodeHealth.READY))
            .map(count -> ", " + count.getValue() + " " + count.getKey())
            .collect(Collectors.joining());
  }

  private static Row row(SwarmHealth swarmHealth, NodeHealth status) {
    Node node = status.node();
    List<String> pins = Labels.pins(node.spec());
    Platform platform = node.description().platform();
    return new Row(
        node.key(),
        status.name(),
        node.version().index(),
        status.health(),
        status.role(),
        status.state(),
        node.spec().availabilityOrDefault().apiName(),
        status.reachable(),
        node.status().addr(),
        Amount.cpu(status, swarmHealth.checks()),
        Amount.memory(status, swarmHealth.checks()),
        swarmHealth.placedOn(node.id()).size(),
        waggle(swarmHealth, node),
        node.description().engine().engineVersion().map(Texts::cut),
        platform
            .os()
            .map(os -> Texts.cut(os + platform.architecture().map(kind -> "/" + kind).orElse(""))),
        Texts.names(status.labels(), MAX_LABELS),
        Texts.names(pins.stream().map(key -> NodePins.data(node, key).source()), MAX_PINS),
        Math.max(0, pins.size() - MAX_PINS),
        status.why(swarmHealth),
        status.since());
  }

  private static Optional<String> waggle(SwarmHealth swarmHealth, Node node) {

    if (swarmHealth.facts().managers().isEmpty() || node.hostname().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(node.release().map(Release::text).orElse("unknown"));
  }
}
