package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.NetworkUse;
import dev.waggle.manager.core.reading.health.PayloadUse;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.Some;
import dev.waggle.manager.core.reading.health.StackHealth;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.rules.diagnosis.Health;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The console's list of stacks, found by the label that {@code docker stack deploy} sets.
 *
 * @param sites those of the stack that the query names
 */
public record StacksView(long index, Frame frame, SiteList sites, Window window, List<Row> rows)
    implements ViewAnswer {
  /**
   * One stack.
   *
   * @param running the number of running tasks, excluding jobs
   * @param unused its networks, secrets and configs that no service uses
   */
  public record Row(
      String id,
      String name,
      Health health,
      String text,
      long running,
      long wanted,
      Some services,
      Some networks,
      Some secrets,
      Some configs,
      Some unused,
      Instant changed) {}

  static StacksView of(SwarmHealth swarmHealth, ViewQuery query) {
    Window.Page<StackHealth> page =
        Window.paginate(
            query,
            swarmHealth.stacks(),
            stack ->
                query.matchesHealth(stack.health())
                    && query.matchesStack(Optional.of(stack.name()))
                    && query.matchesText("", stack.name()),
            query.sort().equals("state")
                ? Comparator.comparing(StackHealth::health)
                : StackHealth.BY_NAME);
    boolean isOne = query.stack().isPresent() && page.elements().size() == 1;
    return new StacksView(
        swarmHealth.index(),
        swarmHealth.frame(),
        SiteList.of(isOne ? page.elements().getFirst().sites() : List.of()),
        page.window(),
        page.rows(StacksView::row));
  }

  private static Row row(StackHealth stack) {
    List<ServiceHealth> nonJobs =
        stack.services().stream().filter(one -> !one.service().spec().isJob()).toList();
    List<PayloadUse> payloads =
        Stream.concat(stack.secrets().stream(), stack.configs().stream()).toList();
    return new Row(
        stack.name(),
        stack.name(),
        stack.health(),
        stack.text(),
        nonJobs.stream().mapToLong(one -> one.replicas().running()).sum(),
        nonJobs.stream().mapToLong(one -> one.replicas().wanted()).sum(),
        Some.of(stack.services().stream().map(ServiceHealth::name)),
        Some.of(stack.networks().stream().map(NetworkUse::name)),
        Some.of(stack.secrets().stream().map(PayloadUse::name)),
        Some.of(stack.configs().stream().map(PayloadUse::name)),
        Some.of(
            Stream.concat(
                stack.networks().stream()
                    .filter(one -> one.services().isEmpty())
                    .map(NetworkUse::name),
                payloads.stream().filter(one -> one.services().isEmpty()).map(PayloadUse::name))),
        Stream.of(
                stack.services().stream().map(one -> one.service().updatedAt()),
                stack.networks().stream().map(one -> one.network().createdAt()),
                payloads.stream().map(one -> one.meta().updatedAt()))
            .flatMap(Function.identity())
            .max(Comparator.naturalOrder())
            .orElseThrow());
  }
}
