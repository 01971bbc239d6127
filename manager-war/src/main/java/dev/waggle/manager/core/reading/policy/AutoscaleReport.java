package dev.waggle.manager.core.reading.policy;

import dev.waggle.manager.core.deciders.orchestrator.ServingRelease;
import dev.waggle.manager.core.deciders.policy.Autoscaler;
import dev.waggle.manager.core.deciders.policy.ReplicaNeed;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.UpdatePhase;
import dev.waggle.model.policy.Autoscale;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes the autoscaling of a service to users. */
public final class AutoscaleReport {
  private AutoscaleReport() {}

  static PolicyReport of(ClusterState state, Service service, Autoscale policy) {
    String rule =
        "keeps %d to %s, for %s a task; shrinks once fewer have been enough for %s"
            .formatted(
                policy.min(),
                Words.count(policy.max(), "replica"),
                policy.measures().stream()
                    .map(measure -> measure.text(measure.of(policy.target()).orElseThrow()))
                    .collect(Collectors.joining(" and ")),
                Words.roughly(policy.downAfter()));
    List<PolicyReport.PolicyFact> facts = new ArrayList<>();
    warning(state, service).ifPresent(text -> facts.add(PolicyReport.PolicyFact.of(text, true)));
    if (Autoscaler.lacksRoom(state, service)) {
      facts.add(PolicyReport.PolicyFact.of("it does not grow while a task has no node", true));
    }
    service
        .scaleSteps()
        .forEach(step ->
            facts.add(new PolicyReport.PolicyFact(step.text(), Optional.of(step.at()), false)));
    return new PolicyReport(
        Label.AUTOSCALE.key(),
        Autoscaler.whyPaused(state, service).map(why -> "takes no step while " + why).orElse(rule),
        Optional.empty(),
        facts);
  }

  static Optional<String> warning(ClusterState state, Service service) {
    Autoscale policy = service.policies().autoscale().orElse(null);
    if (policy == null) {
      return Optional.empty();
    }
    if (Autoscaler.isHalfUpdated(state, service)) {
      return Optional.of(
          "it does not autoscale while its update is paused. Update it again, or roll it back");
    }
    boolean isPaused = Autoscaler.whyPaused(state, service).isPresent();
    boolean waitsForNode =
        isPaused
            ? isUpdatingWithUnplacedTask(state, service)
            : new ServingRelease(state, service).waitsForNode();
    if (waitsForNode) {
      return Optional.of(
          "it does not %s while its update waits for a node. See \"waggle explain %s\""
              .formatted(isPaused ? "autoscale" : "scale down", service.name()));
    }
    return service.isBeyondMax()
        ? Optional.of(
            "it has needed more than its %s for over ten minutes. Raise the maximum in the label %s"
                .formatted(Words.count(policy.max(), "replica"), Label.AUTOSCALE.key()))
        : Optional.empty();
  }

  private static boolean isUpdatingWithUnplacedTask(ClusterState state, Service service) {
    return service.updatePhase() == UpdatePhase.RUNNING
        && state.tasksOf(service.id()).stream().anyMatch(ReplicaNeed::isUnplaced);
  }

  /**
   * Adds the current usage, which only the leader has, to an autoscaling report. Returns other
   * reports unchanged.
   */
  public static PolicyReport withUsage(
      PolicyReport report, ClusterState state, Service service, UsageSnapshot usage) {
    Autoscale policy = service.policies().autoscale().orElse(null);
    if (policy == null
        || !report.policy().equals(Label.AUTOSCALE.key())
        || Autoscaler.whyPaused(state, service).isPresent()) {
      return report;
    }
    ReplicaNeed need = ReplicaNeed.of(state, service, policy, usage);
    long current = service.spec().replicas();
    long next =
        policy.clamp(
            need.exceeds(current)
                ? (long) Math.ceil(need.min())
                : Math.min(current, (long) Math.ceil(need.max())));
    String now =
        "now "
            + need.figures()
            + (next == current ? ": it stays at " : ": if that lasts, it scales to ")
            + next;
    return new PolicyReport(
        report.policy(),
        report.summary(),
        report.nextRun(),
        Stream.concat(Stream.of(PolicyReport.PolicyFact.of(now, false)), report.facts().stream())
            .toList());
  }

  /** Warns if autoscaling ignored the sent replica count. A spec without one gets no warning. */
  public static Optional<String> ignoredCountWarning(Service stored, ServiceSpec sent) {
    long replicas = stored.spec().replicas();
    boolean differs =
        sent.mode().orElse(null) instanceof ServiceMode.Replicated requested
            && requested.replicas().filter(count -> count != 0 && count != replicas).isPresent();
    return differs && replicas != 0
        ? stored
            .policies()
            .autoscale()
            .map(policy -> policy.explainReplicas(stored.name(), replicas))
        : Optional.empty();
  }
}
