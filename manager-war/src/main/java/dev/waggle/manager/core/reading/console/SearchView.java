package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.rules.diagnosis.Health;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** Searches all objects by name or id. Exact matches come first, then prefix matches. */
public record SearchView(long index, Frame frame, Window window, List<Row> rows)
    implements ViewAnswer {
  /** Shorter search texts are not matched against ids, since too many would match by chance. */
  private static final int SHORTEST_ID = 4;

  /**
   * One object.
   *
   * @param kind service, node, stack, network, secret or config
   */
  public record Row(String id, String kind, String name, Health health, String text) {}

  static SearchView of(SwarmHealth swarmHealth, ViewQuery query) {
    List<Row> all =
        Stream.of(
                swarmHealth.services().stream()
                    .map(one ->
                        new Row(
                            one.service().key(),
                            "service",
                            one.name(),
                            one.withSites(),
                            one.summary())),
                swarmHealth.nodes().stream()
                    .map(one ->
                        new Row(
                            one.node().key(),
                            "node",
                            one.name(),
                            one.health(),
                            one.state() + ", " + one.role())),
                swarmHealth.stacks().stream()
                    .map(one -> new Row(one.name(), "stack", one.name(), one.health(), one.text())),
                swarmHealth.networks().stream()
                    .map(one ->
                        new Row(
                            one.network().key(), "network", one.name(), one.health(), one.text())),
                swarmHealth.secrets().stream()
                    .map(one -> new Row(one.id(), "secret", one.name(), one.health(), one.text())),
                swarmHealth.configs().stream()
                    .map(one -> new Row(one.id(), "config", one.name(), one.health(), one.text())))
            .flatMap(Function.identity())
            .toList();
    String text = query.text();
    Window.Page<Row> page =
        Window.paginate(
            query,
            all,
            row ->
                !text.isEmpty()
                    && query.matchesText(text.length() < SHORTEST_ID ? "" : row.id(), row.name()),
            Comparator.comparingInt(row -> rank(row.name().toLowerCase(Locale.ROOT), text)));
    return new SearchView(
        swarmHealth.index(), swarmHealth.frame(), page.window(), page.rows(row -> row));
  }

  private static int rank(String name, String text) {
    if (name.equals(text)) {
      return 0;
    }
    return name.startsWith(text) ? 1 : 2;
  }
}
