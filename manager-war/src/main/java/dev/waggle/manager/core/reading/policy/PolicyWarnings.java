package dev.waggle.manager.core.reading.policy;

import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.orchestrator.SpecEquivalence;
import dev.waggle.manager.core.deciders.policy.Dependencies;
import dev.waggle.manager.core.deciders.policy.MoveEligibility;
import dev.waggle.manager.core.deciders.policy.RegistrySecrets;
import dev.waggle.manager.core.reading.data.DataLoss;
import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.manager.core.rules.write.PolicyAdmission;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.PayloadObject;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LabelFault;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.Schedule;
import dev.waggle.model.spec.service.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The warnings in {@code docker info} about labels and policies that need attention. */
public final class PolicyWarnings {
  private static final int MAX = 10;

  private static final Duration MISSING_GRACE = Duration.ofMinutes(1);
  private static final Duration LONG_WAIT = Duration.ofMinutes(10);
  private static final Duration WRONG_CLOCK = Duration.ofDays(1);

  private PolicyWarnings() {}

  /** Ten lines at most, the urgent ones first. */
  public static List<String> of(ClusterState state, Instant now) {
    VolumePins pins = VolumePins.of(state);
    List<String> all =
        Stream.of(
                DataLoss.all(state).stream().map(loss -> "WARNING: " + Texts.sentence(loss.text())),
                state.services().stream()
                    .flatMap(service ->
                        prefixed(
                            "Service",
                            service.name(),
                            Unavailability.of(state, service)
                                .flatMap(Unavailability::drainText)
                                .stream())),
                (pins.isEmpty() ? Stream.<Service>empty() : state.services().stream())
                    .flatMap(service ->
                        prefixed(
                            "Service",
                            service.name(),
                            new DataAdvice(state, pins, service).trouble().stream())),
                state.servicesWithPolicies().stream()
                    .flatMap(service ->
                        prefixed("Service", service.name(), troubles(state, service, now))),
                state.services().stream()
                    .flatMap(
                        service -> prefixed("Service", service.name(), ofLabels(service).stream())),
                state.nodes().stream()
                    .flatMap(node ->
                        prefixed(
                            "Node",
                            node.displayName(),
                            labels(Labels.faults(node.spec()), node.spec().labelsOrEmpty()))),
                state.secrets().stream().flatMap(secret -> payload("Secret", secret)),
                state.secrets().stream()
                    .flatMap(secret ->
                        prefixed(
                            "Secret",
                            secret.name(),
                            RegistrySecrets.warning(state, secret).stream())),
                state.configs().stream().flatMap(config -> payload("Config", config)))
            .flatMap(some -> some)
            .toList();
    return all.size() <= MAX
        ? all
        : Stream.concat(
                all.stream().limit(MAX - 1),
                Stream.of(
                    "WARNING: %d more warnings about labels and policies are not shown."
                        .formatted(all.size() - MAX + 1)))
            .toList();
  }

  private static Stream<String> prefixed(String kind, String name, Stream<String> texts) {
    return texts.map(text -> Printable.line("WARNING: " + kind + " " + name + ": " + text));
  }

  private static Stream<String> payload(String kind, PayloadObject<?> object) {
    return object.isSuperseded()
        ? Stream.empty()
        : prefixed(
            kind,
            object.name(),
            labels(Labels.faults(object.spec()), object.spec().labelsOrEmpty()));
  }

  private static Stream<String> labels(List<LabelFault> faults, Map<String, String> labels) {
    return Stream.concat(
        faults.stream().map(LabelFault::text),
        Labels.unknown(labels).stream()
            .map(key ->
                "the label "
                    + LabelFault.printableKey(key)
                    + " has no effect in this version of Waggle"));
  }

  /** Returns the warnings about a service's labels. Create and update return them, too. */
  public static List<String> ofLabels(Service service) {
    ServiceSpec spec = service.spec();
    return Stream.of(
            labels(Labels.faults(spec), spec.labelsOrEmpty()),
            PolicyAdmission.hasInactivePolicies(service)
                ? Stream.of(
                    "an older version has stored its dev.waggle labels, and they have no effect. Update the service to apply them")
                : Stream.<String>empty(),
            ofRisk(service).stream(),
            ofHeldEndpoint(service).stream())
        .flatMap(some -> some)
        .limit(MAX)
        .toList();
  }

  private static Optional<String> ofHeldEndpoint(Service service) {
    ServiceSpec pending = service.spec();
    ServiceSpec serving = service.previousSpec().orElse(null);
    if (serving == null || !service.previousSpecServes() || pending.isJob()) {
      return Optional.empty();
    }
    return SpecEquivalence.same(serving.endpointSpec(), pending.endpointSpec())
            && pending.taskNetworks().containsAll(serving.taskNetworks())
        ? Optional.empty()
        : Optional.of(
            "its ports or networks have changed already, so its old tasks may be unreachable while the update waits for its dependencies");
  }

  static Optional<String> ofRisk(Service service) {
    return service
        .policies()
        .rebalance()
        .filter(auto -> auto && !service.policies().pinned())
        .flatMap(_ -> MoveEligibility.risk(service))
        .map(risk -> Label.REBALANCE.key() + "=auto moves its tasks although " + risk);
  }

  private static Stream<String> troubles(ClusterState state, Service service, Instant now) {
    Stream<String> missing =
        service.hold().filter(hold -> hold.since().plus(MISSING_GRACE).isBefore(now)).stream()
            .flatMap(_ -> service.policies().dependsOn().stream())
            .filter(name -> state.serviceNamed(name).isEmpty())
            .map(name ->
                "it waits for "
                    + name
                    + ", which does not exist. Create it, or correct the label "
                    + Label.DEPENDS_ON.key());
    Stream<String> waits =
        service
            .hold()
            .filter(hold -> service.isUpdatePaused() || hold.since().plus(LONG_WAIT).isBefore(now))
            .flatMap(_ ->
                new Dependencies(state, _ -> true, state.clusterMillis()).blockerOfHold(service))
            .filter(unready -> state.serviceNamed(unready.name()).isPresent())
            .map(unready -> (service.cron().isPresent() ? "its new spec " : "it ") + unready.text())
            .stream();
    return Stream.of(
            missing,
            waits,
            service
                .runFailure()
                .map(why -> "its run failed: " + why + ". Deploy again to retry")
                .stream(),
            AutoscaleReport.warning(state, service).stream(),
            service.cron().stream().flatMap(cron -> cronWarnings(service, cron, now)))
        .flatMap(some -> some);
  }

  private static Stream<String> cronWarnings(Service job, CronState cron, Instant now) {
    Schedule schedule = CronRuns.schedule(job);
    List<String> found = new ArrayList<>();
    cron.last()
        .filter(last ->
            last.result() == CronState.Result.FAILED
                || (last.result() == CronState.Result.MISSED && cron.run().isEmpty()))
        .ifPresent(last ->
            found.add(
                last.text(schedule)
                    + ". \"docker service update --force "
                    + job.name()
                    + "\" runs it now"));
    cron.lostRun()
        .filter(lost -> lost.result() != CronState.Result.MISSED)
        .ifPresent(lost ->
            found.add(
                lost.text(schedule)
                    + ". See \"docker service ps %s\". The label %s limits a run's time"
                        .formatted(job.name(), Label.TIMEOUT.key())));
    cron.clockWasWrongAt()
        .filter(at -> at.plus(WRONG_CLOCK).isAfter(now))
        .ifPresent(at ->
            found.add(
                "the leader's clock went back by more than an hour, to "
                    + schedule.show(at)
                    + ", so runs may repeat. Check the clocks of all managers"));
    if (cron.next().isEmpty() && !schedule.isManual()) {
      found.add(CronRuns.nextRunText(job));
    }
    return found.stream();
  }
}
