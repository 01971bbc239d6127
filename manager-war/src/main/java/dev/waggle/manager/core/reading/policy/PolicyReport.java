package dev.waggle.manager.core.reading.policy;

import dev.waggle.manager.core.deciders.data.DataAdvice;
import dev.waggle.manager.core.deciders.policy.Dependencies;
import dev.waggle.manager.core.deciders.policy.MoveEligibility;
import dev.waggle.manager.core.deciders.policy.RegistrySecrets;
import dev.waggle.manager.core.deciders.policy.RunningMove;
import dev.waggle.manager.core.deciders.schedule.RunFilter;
import dev.waggle.manager.core.rules.write.CronRuns;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.VolumePins;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.manager.core.state.slot.Unavailability;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.service.CronState;
import dev.waggle.model.object.service.Verification;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.policy.Policies;
import dev.waggle.model.policy.RunOptions;
import dev.waggle.model.policy.Schedule;
import dev.waggle.model.task.ExitMessages;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What one policy of a service has done, and does next.
 *
 * @param policy the key of the policy's label
 * @param nextRun the next run of a cron job
 * @param facts runs and moves, the newest first; or dependencies, or pins
 */
public record PolicyReport(
    String policy, String summary, Optional<Instant> nextRun, List<PolicyFact> facts) {
  private static final int MAX_FACTS = 50;

  /**
   * One line of a report.
   *
   * @param due of a run that took place: its output lies between this and {@code at}
   */
  public record PolicyFact(
      String text, Optional<Instant> at, boolean trouble, Optional<Instant> due) {
    public PolicyFact {
      text = ExitMessages.plain(text);
    }

    public PolicyFact(String text, Optional<Instant> at, boolean trouble) {
      this(text, at, trouble, Optional.empty());
    }

    static PolicyFact of(String text, boolean trouble) {
      return new PolicyFact(text, Optional.empty(), trouble);
    }
  }

  private static PolicyReport of(Label label, String summary, Stream<PolicyFact> facts) {
    return new PolicyReport(
        label.key(), summary, Optional.empty(), facts.limit(MAX_FACTS).toList());
  }

  /** Returns a report for each policy that applies to the service. */
  public static List<PolicyReport> of(
      ClusterState state, Service service, Predicate<NodeId> takesTasks) {
    List<PolicyReport> reports = new ArrayList<>();
    Policies policies = service.policies();
    service.cron().ifPresent(cron -> reports.add(cron(service, cron)));
    CronRuns.verifySchedule(service).ifPresent(times -> reports.add(verification(service, times)));
    if (!policies.dependsOn().isEmpty()) {
      reports.add(
          dependencyReport(service, new Dependencies(state, takesTasks, state.clusterMillis())));
    }
    policies
        .timeout()
        .ifPresent(time ->
            reports.add(
                of(Label.TIMEOUT, "a run is stopped after " + Words.time(time), Stream.empty())));
    Unavailability.of(state, service).map(PolicyReport::limit).ifPresent(reports::add);
    Labels.replaceUnhealthy(service.spec()).map(PolicyReport::unhealthy).ifPresent(reports::add);
    pins(state, service).ifPresent(reports::add);
    if (service.spec().isReplicated()
        && (policies.rebalance().isPresent() || MoveEligibility.isOnForSwarm(state))) {
      reports.add(moves(state, service, takesTasks));
    }
    policies
        .autoscale()
        .ifPresent(policy -> reports.add(AutoscaleReport.of(state, service, policy)));
    policies.run().ifPresent(run -> reports.add(run(state, policies, run)));
    registry(state, service).ifPresent(reports::add);
    return reports;
  }

  private static PolicyReport limit(Unavailability now) {
    return of(
        Label.MAX_UNAVAILABLE,
        now.room() == 0
            ? "updates, drains and moves wait, because " + now.text()
            : "updates, drains and moves may stop " + Words.count(now.room(), "replica") + " now",
        now.drainText().map(text -> PolicyFact.of(text, true)).stream());
  }

  private static PolicyReport unhealthy(Duration time) {
    return of(
        Label.REPLACE_UNHEALTHY,
        time.equals(Labels.NEVER)
            ? "a task that turns unhealthy is not replaced"
            : "a task that turns unhealthy is kept for at least " + Words.time(time),
        Stream.empty());
  }

  private static PolicyReport cron(Service job, CronState cron) {
    Schedule schedule = CronRuns.schedule(job);
    Stream<PolicyFact> open =
        cron.run().stream()
            .map(run ->
                PolicyFact.of("the run of " + schedule.show(run.due()) + " is under way", false));
    Stream<PolicyFact> past =
        newestFirst(cron.past())
            .map(run ->
                new PolicyFact(
                    run.text(schedule),
                    Optional.of(run.endedAt()),
                    run.result() != CronState.Result.COMPLETED,
                    run.tookPlace() ? Optional.of(run.due()) : Optional.empty()));
    return new PolicyReport(
        Label.CRON.key(),
        CronRuns.nextRunText(job),
        cron.next(),
        Stream.concat(open, past).toList());
  }

  private static PolicyReport verification(Service job, Schedule schedule) {
    Optional<Verification> known = job.verification();
    Optional<Instant> next = known.flatMap(own -> schedule.after(own.countedTo()).findFirst());
    return of(
        Label.CRON_VERIFY,
        next.map(due -> "next verification " + schedule.show(due))
            .orElse(
                schedule.isManual()
                    ? "it is verified only by hand"
                    : "it is not verified before its first success"),
        Stream.of(
                job.failedVerification()
                    .map(last ->
                        new PolicyFact("it failed: " + last.why(), Optional.of(last.at()), true)),
                known
                    .flatMap(Verification::lastSuccess)
                    .map(at ->
                        new PolicyFact(
                            "last verified " + schedule.show(at), Optional.of(at), false)))
            .flatMap(Optional::stream));
  }

  private static PolicyReport dependencyReport(Service service, Dependencies dependencies) {
    String summary =
        service
            .hold()
            .flatMap(_ -> dependencies.blockerOfHold(service))
            .or(() -> dependencies.blockerOfRun(service))
            .map(Dependencies.Unready::text)
            .orElse("waits for nothing now");
    return of(
        Label.DEPENDS_ON,
        summary,
        service.policies().dependsOn().stream()
            .map(name ->
                dependencies
                    .of(name)
                    .map(unready -> PolicyFact.of(name + " is not ready: " + unready.why(), true))
                    .orElse(PolicyFact.of(name + " is ready", false))));
  }

  /** Reports on the run options without quoting them, because viewers can read the report. */
  private static PolicyReport run(ClusterState state, Policies policies, RunOptions run) {
    long eligible =
        state.nodes().stream().filter(node -> RunFilter.refusal(node, policies).isEmpty()).count();
    return of(
        Label.RUN,
        "its options %s; %d of %s can take them"
            .formatted(
                run.needOptIn()
                    ? "need the node label " + RunOptions.OPT_IN_LABEL
                    : "need no consent",
                eligible,
                Words.count(state.nodes().size(), "node")),
        state.nodes().stream()
            .flatMap(node ->
                RunFilter.refusal(node, policies)
                    .map(why ->
                        PolicyFact.of("not on " + node.displayName() + ": " + why, eligible == 0))
                    .stream()));
  }

  /** Reports only the secret's name, not the account or prefix, because viewers can read it. */
  private static Optional<PolicyReport> registry(ClusterState state, Service service) {
    return RegistrySecrets.of(state, service.spec().taskTemplateOrEmpty())
        .map(secret ->
            new PolicyReport(
                Label.REGISTRY.key(),
                "its image is pulled with the secret " + secret.name(),
                Optional.empty(),
                List.of()));
  }

  private static Optional<PolicyReport> pins(ClusterState state, Service service) {
    VolumePins pins = VolumePins.of(state);
    DataAdvice advice = new DataAdvice(state, pins, service);
    List<PolicyFact> facts = new ArrayList<>();
    advice.troubleOnNodes().ifPresent(text -> facts.add(PolicyFact.of(text, true)));
    advice.specWarnings().forEach(text -> facts.add(PolicyFact.of(text, false)));
    List<LocalData> pinnedData = advice.pinningData();
    for (LocalData data : pinnedData) {
      facts.add(
          pins.holder(data)
              .map(node ->
                  PolicyFact.of(
                      VolumePins.describe(node, data), NodeConditions.losesTasks(state, node.id())))
              .orElse(
                  PolicyFact.of(
                      data.kindAndName() + " is pinned when a task first starts", false)));
    }
    String summary =
        pinnedData.isEmpty()
            ? "its tasks do not follow their volumes"
            : "its tasks run where their volumes are, or wait";
    return facts.isEmpty()
        ? Optional.empty()
        : Optional.of(of(Label.VOLUMES, summary, facts.stream().distinct()));
  }

  private static PolicyReport moves(
      ClusterState state, Service service, Predicate<NodeId> takesTasks) {
    RebalanceReport plan = RebalanceReport.of(state, takesTasks, List.of(service));
    String summary =
        RunningMove.all(state).stream()
            .filter(move -> move.service().id().equals(service.id()))
            .findFirst()
            .map(move -> "moving " + move.route())
            .or(() ->
                plan.next().stream()
                    .findFirst()
                    .map(move ->
                        "next move: %s.%d from %s to %s, once task and node have been steady for a minute"
                            .formatted(move.service(), move.slot(), move.from(), move.to())))
            .orElseGet(() -> "its tasks stay: " + plan.staying().getFirst().why());
    return of(
        Label.REBALANCE,
        summary,
        Stream.concat(
            PolicyWarnings.ofRisk(service).stream().map(risk -> PolicyFact.of(risk, true)),
            newestFirst(service.endedMoves())
                .map(move ->
                    new PolicyFact(
                        move.text(), Optional.of(move.at()), move.failedOn().isPresent()))));
  }

  private static <T> Stream<T> newestFirst(List<T> all) {
    return IntStream.rangeClosed(1, all.size()).mapToObj(back -> all.get(all.size() - back));
  }
}
