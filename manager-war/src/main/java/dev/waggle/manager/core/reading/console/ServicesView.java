package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.deciders.restart.Failing;
import dev.waggle.manager.core.reading.health.Frame;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.StackHealth;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.reading.health.UpdateProgress;
import dev.waggle.manager.core.rules.diagnosis.Health;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.rules.write.PolicyRules;
import dev.waggle.manager.core.state.slot.TaskSlot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.object.service.Verification;
import dev.waggle.model.spec.service.ServiceSpec;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The console's list of services.
 *
 * @param stacks the stack names offered as filters
 */
public record ServicesView(
    long index, Frame frame, List<String> stacks, Window window, List<Row> rows)
    implements ViewAnswer {
  private static final int MAX_STACKS = 100;
  private static final int MAX_PORTS = 4;

  /**
   * One service.
   *
   * @param replicas the replica count; empty if the service cannot be scaled
   * @param rollBackTo what a rollback would bring back
   */
  public record Row(
      String id,
      String name,
      long version,
      Optional<String> stack,
      String mode,
      Health health,
      long running,
      long wanted,
      Optional<Long> replicas,
      String count,
      String image,
      Optional<String> why,
      Optional<Failing> failing,
      Optional<UpdateProgress> update,
      Optional<Instant> nextRun,
      Optional<Instant> lastSuccess,
      Optional<Instant> lastVerified,
      Optional<String> rollBackTo,
      List<String> ports,
      Instant changed,
      Optional<String> changedBy) {}

  static ServicesView of(SwarmHealth swarmHealth, ViewQuery query) {
    Optional<NodeId> node = query.node().map(swarmHealth::node);
    Window.Page<ServiceHealth> page =
        Window.paginate(
            query,
            swarmHealth.services(),
            service ->
                query.matchesHealth(service.withSites())
                    && query.matchesStack(service.stack())
                    && query.matchesText(service.service().key(), service.name(), service.image())
                    && node.map(id -> swarmHealth.runsOn(service, id)).orElse(true),
            order(query.sort()));
    return new ServicesView(
        swarmHealth.index(),
        swarmHealth.frame(),
        swarmHealth.stacks().stream().limit(MAX_STACKS).map(StackHealth::name).toList(),
        page.window(),
        page.rows(service -> row(swarmHealth, service)));
  }

  private static Comparator<ServiceHealth> order(String key) {
    return switch (key) {
      case "state" -> Comparator.comparing(ServiceHealth::withSites);
      case "running" ->
          Comparator.<ServiceHealth>comparingLong(one -> one.replicas().running()).reversed();
      case "image" -> Comparator.comparing(ServiceHealth::image);
      case "changed" ->
          Comparator.<ServiceHealth, Instant>comparing(one -> one.service().updatedAt()).reversed();
      default -> ServiceHealth.BY_NAME;
    };
  }

  static Row row(SwarmHealth swarmHealth, ServiceHealth status) {
    Service service = status.service();
    ServiceSpec spec = service.spec();
    return new Row(
        service.key(),
        status.name(),
        service.version().index(),
        status.stack(),
        (TaskSlot.isGlobal(service) ? "global" : "replicated") + (spec.isJob() ? "-job" : ""),
        status.withSites(),
        status.replicas().running(),
        status.replicas().wanted(),
        spec.isReplicated() ? Optional.of(spec.replicas()) : Optional.empty(),
        status.countText(),
        status.image(),
        status.whyWithSites(),
        status.replicas().failing(),
        UpdateProgress.of(swarmHealth.state(), status),
        service.cron().flatMap(CronState::next),
        service.cron().flatMap(cron -> cron.lastEnd(CronState.Result.COMPLETED)),
        service.verification().flatMap(Verification::lastSuccess),
        PolicyRules.specAfterRollback(service).map(previous -> rollBackTo(spec, previous)),
        service.endpoint().portsOrEmpty().stream().limit(MAX_PORTS).map(OpenPort::brief).toList(),
        service.updatedAt(),
        swarmHealth.facts().authors().of(swarmHealth.state(), service.id()));
  }

  private static String rollBackTo(ServiceSpec current, ServiceSpec previous) {
    String image = Texts.image(previous.taskTemplateOrEmpty());
    if (!image.equals(Texts.image(current.taskTemplateOrEmpty()))) {
      return image;
    }
    return previous.isReplicated() && previous.replicas() != current.replicas()
        ? Words.count(previous.replicas(), "replica")
        : "the previous definition";
  }
}
