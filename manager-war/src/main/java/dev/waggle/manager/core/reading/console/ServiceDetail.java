package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.reading.health.PayloadUse;
import dev.waggle.manager.core.reading.health.PendingReasons;
import dev.waggle.manager.core.reading.health.ServiceHealth;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.reading.history.SpecChanges;
import dev.waggle.manager.core.reading.policy.PolicyReport;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.rules.write.PolicyRules;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.Limit;
import dev.waggle.model.spec.service.Placement;
import dev.waggle.model.spec.service.ResourceRequirements;
import dev.waggle.model.spec.service.RestartPolicy;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.service.UpdateConfig;
import dev.waggle.model.task.TaskState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parts of a service's spec that viewers may see, and why its tasks are pending.
 *
 * @param failedTask the failed task with the most relevant log; a rejected task has no log
 * @param environment the names of the environment variables
 * @param labels the label keys
 * @param rollBackChanges what a rollback would change
 * @param policies empty in a view of the past, because the history lacks their state
 */
public record ServiceDetail(
    String summary,
    List<String> help,
    Optional<Ref> failedTask,
    List<NodeRefusal> refusals,
    int moreRefusals,
    String image,
    Instant created,
    List<Fact> facts,
    List<String> environment,
    List<String> labels,
    List<Ref> networks,
    List<Ref> secrets,
    List<Ref> configs,
    List<OpenPort> ports,
    List<String> rollBackChanges,
    List<PolicyReport> policies) {
  private static final int MAX_REFUSALS = 20;
  private static final int MAX_ITEMS = 100;
  private static final int MAX_PORTS = 20;

  /** Why a node takes no task of the service. */
  public record NodeRefusal(Ref node, String text) {}

  /** One line of the spec summary, such as "Limits". */
  public record Fact(String name, String text) {}

  static ServiceDetail of(SwarmHealth swarmHealth, ServiceHealth health) {
    Service service = health.service();
    ContainerSpec container = service.spec().taskTemplateOrEmpty().containerOrEmpty();
    Optional<PendingReasons> waiting = health.waiting();
    List<NodeRefusal> refusals =
        waiting.stream()
            .flatMap(why ->
                why.refusals().stream()
                    .limit(MAX_REFUSALS)
                    .map(one -> new NodeRefusal(Ref.of(one.node()), one.text().get())))
            .toList();
    return new ServiceDetail(
        health.summary(),
        health.remedies(),
        health
            .diagnosis()
            .lastFailed()
            .filter(task -> task.state() != TaskState.REJECTED)
            .map(task -> new Ref(task.key(), TasksView.name(swarmHealth, health, task))),
        refusals,
        waiting.map(why -> why.refusals().size()).orElse(0) - refusals.size(),
        Texts.cut(container.imageOrEmpty()),
        service.createdAt(),
        facts(service),
        Texts.names(
            container.env().orElse(List.of()).stream()
                .map(variable -> Texts.key(variable.split("=", 2)[0])),
            MAX_ITEMS),
        Texts.names(service.spec().labelsOrEmpty().keySet().stream().map(Texts::key), MAX_ITEMS),
        refs(
            swarmHealth.networks().stream()
                .filter(one -> isAmong(service, one.services()))
                .map(one -> new Ref(one.network().key(), one.name()))),
        payloads(service, swarmHealth.secrets()),
        payloads(service, swarmHealth.configs()),
        service.endpoint().portsOrEmpty().stream()
            .limit(MAX_PORTS)
            .map(port -> OpenPort.of(swarmHealth, health, port))
            .toList(),
        PolicyRules.specAfterRollback(service)
            .map(previous -> changes(service.spec(), previous))
            .orElse(List.of()),
        swarmHealth.facts().managers().isPresent()
            ? PolicyReport.of(swarmHealth.state(), service, swarmHealth::takesTasks)
            : List.of());
  }

  static boolean isAmong(Service service, List<Service> services) {
    return services.stream().anyMatch(one -> one.id().equals(service.id()));
  }

  private static List<Ref> payloads(Service service, List<PayloadUse> all) {
    return refs(
        all.stream()
            .filter(one -> isAmong(service, one.services()))
            .map(one -> new Ref(one.id(), one.name())));
  }

  private static List<Ref> refs(Stream<Ref> all) {
    return all.limit(MAX_ITEMS).toList();
  }

  /** Describes the differences as the history does, without values that viewers must not see. */
  private static List<String> changes(ServiceSpec current, ServiceSpec previous) {
    return Stream.of(SpecChanges.service(current, previous).split(", "))
        .filter(word -> !word.isEmpty())
        .map(Texts::cut)
        .toList();
  }

  private static List<Fact> facts(Service service) {
    ServiceSpec spec = service.spec();
    TaskSpec task = spec.taskTemplateOrEmpty();
    Optional<Limit> limits = task.resources().flatMap(ResourceRequirements::limits);
    Placement placement = task.placementOrDefault();
    return Stream.of(
            new Fact(
                "Reserved",
                resources(
                    task.reservations().nanoCpusOrZero(), task.reservations().memoryBytesOrZero())),
            new Fact(
                "Limits",
                resources(
                    limits.flatMap(Limit::nanoCpus).orElse(0L),
                    limits.flatMap(Limit::memoryBytes).orElse(0L))),
            new Fact("Constraints", String.join(", ", placement.constraintsOrEmpty())),
            new Fact(
                "Replicas per node",
                placement.maxReplicasOrZero() == 0
                    ? ""
                    : "at most " + placement.maxReplicasOrZero()),
            new Fact(
                "Mounts",
                task.containerOrEmpty().mountsOrEmpty().stream()
                    .flatMap(mount -> mount.target().stream())
                    .collect(Collectors.joining(", "))),
            new Fact("Restarts", restarts(service, task.restartOrDefault())),
            new Fact("Updates", spec.isJob() ? "" : updates(spec.updateOrDefault())))
        .filter(fact -> !fact.text().isEmpty())
        .map(fact -> new Fact(fact.name(), Texts.cut(fact.text())))
        .toList();
  }

  private static String resources(long nanoCpus, long bytes) {
    String cpu = nanoCpus == 0 ? "" : Words.cpus(nanoCpus) + " CPU";
    return bytes == 0 ? cpu : cpu + (cpu.isEmpty() ? "" : ", ") + Words.bytes(bytes);
  }

  private static String restarts(Service service, RestartPolicy policy) {
    long attempts = RestartRule.maxAttempts(policy, service.cron().isPresent());
    String how =
        ", after "
            + Words.time(policy.delayOrDefault())
            + (attempts == 0 ? "" : ", at most " + Words.count(attempts, "time"));
    if (RestartRule.isTriedOnce(policy, service.cron().isPresent())) {
      return "never";
    }
    return switch (policy.conditionOrDefault()) {
      case NONE -> "never";
      case ON_FAILURE -> "on failure" + how;
      case ANY -> (service.spec().isJob() ? "on failure" : "always") + how;
    };
  }

  private static String updates(UpdateConfig config) {
    return (config.parallelismOrZero() == 0
            ? "all at once"
            : config.parallelismOrZero() + " at a time")
        + (config.delayOrZero().isZero() ? "" : ", " + Words.time(config.delayOrZero()) + " apart")
        + ", "
        + config.orderOrDefault().apiName()
        + ", on failure: "
        + config.failureActionOrDefault().apiName();
  }
}
