package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.PayloadUse;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.Some;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.Labels;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The console's list of secrets or configs, with their users. It never contains their data. */
public record PayloadsView(long index, Frame frame, Window window, List<Row> rows)
    implements ViewAnswer {
  private static final int MAX_LABELS = 8;

  /**
   * One secret or config.
   *
   * @param labels the label keys, except the stack's
   * @param bytes the size of a config
   * @param driver the plugin that holds a secret's value; such a secret cannot be replaced
   */
  public record Row(
      String id,
      String name,
      long version,
      Optional<String> stack,
      Health health,
      List<String> labels,
      Some usedBy,
      String text,
      Optional<Long> bytes,
      Optional<String> driver,
      Instant created,
      Instant changed) {}

  static PayloadsView of(SwarmHealth swarmHealth, ViewQuery query, List<PayloadUse> all) {
    Optional<ServiceHealth> service = query.service().map(swarmHealth::service);
    Window.Page<PayloadUse> page =
        Window.paginate(
            query,
            all,
            use ->
                query.matchesHealth(use.health())
                    && query.matchesStack(use.stack())
                    && query.matchesText(use.id(), use.name())
                    && service
                        .map(one -> ServiceDetail.isAmong(one.service(), use.services()))
                        .orElse(true),
            query.sort().equals("created")
                ? Comparator.<PayloadUse, Instant>comparing(use -> use.meta().createdAt())
                    .reversed()
                : Comparator.comparing(PayloadUse::name));
    return new PayloadsView(
        swarmHealth.index(), swarmHealth.frame(), page.window(), page.rows(PayloadsView::row));
  }

  private static Row row(PayloadUse use) {
    return new Row(
        use.id(),
        use.name(),
        use.meta().version().index(),
        use.stack(),
        use.health(),
        Texts.names(
            use.labels().stream().filter(name -> !name.equals(Labels.STACK)).map(Texts::key),
            MAX_LABELS),
        Some.of(use.services().stream().map(Service::name)),
        use.text(),
        use.bytes(),
        use.driver().map(Texts::cut),
        use.meta().createdAt(),
        use.meta().updatedAt());
  }
}
