package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Decider;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.ServiceId;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.container.Healthcheck;
import dev.waggle.model.task.Reprieve;
import dev.waggle.model.task.Reprieve.Loss;
import dev.waggle.model.task.Reprieve.Outage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether an unhealthy task is kept or stopped. A check that includes the database fails in
 * every replica during its outage, and new tasks would only lose what the old ones hold in memory.
 */
public final class UnhealthyTasks implements Decider {
  /** How long a dependency may take to fail over to another replica. */
  private static final long FAILOVER_MILLIS = 120_000;

  /** A dead machine takes some seconds to be noticed, and a hung program a round of its checks. */
  private static final long MIN_NOTICE_MILLIS = 10_000;

  private static final long MAX_NOTICE_MILLIS = 60_000;

  private final Predicate<NodeId> takesTasks;
  private long nextMillis = Long.MAX_VALUE;

  private record Keep(String reason, long untilMillis) {}

  public UnhealthyTasks(Predicate<NodeId> takesTasks) {
    this.takesTasks = takesTasks;
  }

  /** The tasks of all other services are stopped by their agent at once, as in Docker. */
  public static boolean mayKeep(Service service) {
    return !service.policies().dependsOn().isEmpty()
        || Labels.replaceUnhealthy(service.spec()).isPresent();
  }

  @Override
  public long nextMillis() {
    return nextMillis;
  }

  @Override
  public void decide(Draft draft, DecisionContext context) {
    nextMillis = Long.MAX_VALUE;
    ClusterState state = draft.state();
    long now = context.clusterMillis();
    Map<ServiceId, DependencyHealth> cache = new HashMap<>();
    for (Task task : state.unhealthyTasks()) {
      Optional<Reprieve> before = task.bookkeeping().reprieve();
      Optional<Reprieve> after = task.status().isUnhealthy() ? before : Optional.empty();
      Service service = task.serviceId().flatMap(state.services()::get).orElse(null);
      if (service != null && task.status().isUnhealthy() && !isOver(task)) {
        DependencyHealth behind =
            cache.computeIfAbsent(
                service.id(), _ -> new DependencyHealth(state, takesTasks, service, now));
        after = Optional.of(judge(state, service, task, behind, now));
      }
      if (!after.equals(before)) {
        draft.put(task.withBookkeeping(task.bookkeeping().withReprieve(after)));
      }
    }
  }

  /** Whether the task's agent is to stop it as unhealthy. */
  public static boolean isOver(Task task) {
    return task.bookkeeping().reprieve().filter(Reprieve::isOver).isPresent();
  }

  private Reprieve judge(
      ClusterState state, Service service, Task task, DependencyHealth behind, long now) {
    Optional<Reprieve> before = task.bookkeeping().reprieve();
    long since = before.map(Reprieve::sinceMillis).orElse(now);
    Optional<Outage> outage =
        behind
            .unready(since)
            .map(name -> new Outage(name, OptionalLong.empty()))
            .or(() ->
                before
                    .map(Reprieve::outage)
                    .orElseGet(behind::lastReturn)
                    .map(last -> ended(last, now)));
    // Later losses do not add time, or one crashing replica would keep a hung task for ever.
    Optional<Loss> loss =
        Stream.concat(before.flatMap(Reprieve::loss).stream(), behind.lastLoss().stream())
            .map(one -> new Loss(one.service(), Math.min(one.millis(), since)))
            .reduce((known, latest) -> latest.millis() > known.millis() ? latest : known);
    Healthcheck check =
        state.templateOf(task).containerOrEmpty().healthcheck().orElse(Healthcheck.INHERITED);

    List<Keep> reasons = new ArrayList<>();
    long refuted = refutedAtMillis(behind.siblingHealthySince(task), since, check);
    outage
        .map(last -> forOutage(last, check))
        .map(keep -> new Keep(keep.reason(), Math.min(keep.untilMillis(), refuted)))
        .ifPresent(reasons::add);
    loss.map(last -> forLoss(last, check)).ifPresent(reasons::add);
    Labels.replaceUnhealthy(service.spec())
        .map(time -> forLabel(service, time, since))
        .ifPresent(reasons::add);
    behind.noticeMillis().ifPresent(notice -> reasons.add(forNotice(notice, since, check)));

    Optional<Keep> keep = reasons.stream().filter(one -> one.untilMillis() > now).findFirst();
    keep.ifPresent(first -> nextMillis = Math.min(nextMillis, first.untilMillis()));
    return new Reprieve(since, keep.map(Keep::reason), outage, loss);
  }

  /**
   * When a sibling will have shown that no dependency is the cause. It must stay healthy for a
   * round, because replicas fail and recover one by one.
   */
  private static long refutedAtMillis(OptionalLong healthySince, long since, Healthcheck check) {
    return healthySince.isEmpty()
        ? Long.MAX_VALUE
        : Math.max(since, healthySince.getAsLong()) + check.longestRound().toMillis();
  }

  private static Outage ended(Outage outage, long now) {
    return new Outage(outage.service(), OptionalLong.of(outage.endedMillis().orElse(now)));
  }

  private static Keep forOutage(Outage outage, Healthcheck check) {
    return outage.endedMillis().isEmpty()
        ? new Keep(outage.service() + " is not ready", Long.MAX_VALUE)
        : new Keep(
            outage.service() + " has only just become ready",
            outage.endedMillis().getAsLong() + check.longestRound().toMillis());
  }

  private static Keep forLoss(Loss loss, Healthcheck check) {
    return new Keep(
        loss.service() + " has just lost a replica",
        loss.millis() + FAILOVER_MILLIS + check.longestRound().toMillis());
  }

  private static Keep forLabel(Service service, Duration time, long since) {
    String key = Label.REPLACE_UNHEALTHY.key();
    return new Keep(
        key + " is " + service.spec().labelsOrEmpty().getOrDefault(key, "").strip(),
        time.equals(Labels.NEVER) ? Long.MAX_VALUE : since + time.toMillis());
  }

  /** A common fault began at least the task's own failed checks ago. */
  private static Keep forNotice(long ofDependencies, long since, Healthcheck check) {
    long passed = check.intervalOrDefault().toMillis() * (check.retriesOrDefault() - 1);
    return new Keep(
        "a dependency may yet turn out to be down",
        since + Math.clamp(ofDependencies - passed, MIN_NOTICE_MILLIS, MAX_NOTICE_MILLIS));
  }
}
