package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Autoscale;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.usage.Measure;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The range of replicas that a service's usage requires. Missing samples widen the range, which
 * discourages scaling in either direction.
 *
 * @param min the replicas needed if the tasks without samples are idle
 * @param max the replicas needed if those tasks are fully loaded
 * @param figures the measured usage, as text for users
 */
public record ReplicaNeed(double min, double max, String figures) {
  /** Samples from this warm-up period are ignored: start-up cost says nothing about the load. */
  private static final long WARM_UP_MILLIS = 30_000;

  public static ReplicaNeed of(
      ClusterState state, Service service, Autoscale policy, UsageSnapshot usage) {
    List<Task> tasks = replicas(state, service);
    long failingSlots =
        Math.max(
            0,
            service.spec().replicas()
                - tasks.stream().filter(task -> CrashLoop.of(state, task).isEmpty()).count());
    return policy.measures().stream()
        .map(measure ->
            forMeasure(
                measure,
                measure.of(policy.target()).orElseThrow(),
                service,
                tasks,
                failingSlots,
                usage))
        .reduce((one, other) ->
            new ReplicaNeed(
                Math.max(one.min, other.min),
                Math.max(one.max, other.max),
                one.figures.equals(other.figures)
                    ? one.figures
                    : one.figures + "; " + other.figures))
        .orElseThrow();
  }

  /** The tasks that should run, without a failed update's retries beside a running task. */
  static List<Task> replicas(ClusterState state, Service service) {
    List<Task> wanted = state.streamTasksOf(service.id()).filter(DesiredState::isWanted).toList();
    Set<Long> running =
        wanted.stream()
            .filter(task -> task.state() == TaskState.RUNNING)
            .map(Task::slot)
            .collect(Collectors.toSet());
    return wanted.stream()
        .filter(task -> task.state() == TaskState.RUNNING || !running.contains(task.slot()))
        .toList();
  }

  private static ReplicaNeed forMeasure(
      Measure measure,
      long target,
      Service service,
      List<Task> tasks,
      long failingSlots,
      UsageSnapshot usage) {
    DoubleSummaryStatistics used =
        tasks.stream()
            .filter(task -> task.status().isServing()) // an unhealthy one idles under any load
            .flatMapToDouble(task ->
                usage
                    .mean(task, measure, task.bookkeeping().runningSinceMillis() + WARM_UP_MILLIS)
                    .stream())
            .summaryStatistics();
    if (used.getCount() == 0) {
      return new ReplicaNeed(
          0, Double.POSITIVE_INFINITY, "no task that has run for 30 s has figures");
    }
    // A pending task counts with the average usage. Otherwise the service would never scale down in
    // a full swarm.
    long unplaced = tasks.stream().filter(ReplicaNeed::isUnplaced).count();
    long unmeasured =
        Math.max(service.spec().replicas(), tasks.size()) - used.getCount() - unplaced;
    double fullLoad =
        Math.max(
            used.getMax(),
            (double) Math.max(target, measure.base(service.spec().taskTemplateOrEmpty())));
    // Tasks at their CPU limit hide the load of failing slots, so add a replica per such slot.
    long limit = measure.limit(service.spec().taskTemplateOrEmpty());
    boolean throttled =
        measure == Measure.CPU && limit > 0 && used.getAverage() >= limit * Measure.NEAR_LIMIT;
    return new ReplicaNeed(
        used.getSum() / target + (throttled ? Math.min(failingSlots, unmeasured) : 0),
        (used.getSum() + unplaced * used.getAverage() + unmeasured * fullLoad) / target,
        "%s %s, with a target of %s each%s"
            .formatted(
                Words.count(used.getCount(), "task", "uses", "use"),
                measure.text((long) used.getSum()),
                measure.text(target),
                unmeasured == 0 ? "" : " (" + unmeasured + " more without figures)"));
  }

  public static boolean isUnplaced(Task task) {
    return DesiredState.isWanted(task) && task.nodeId().isEmpty();
  }

  public boolean exceeds(long replicas) {
    return min > replicas * Autoscale.TOLERANCE;
  }
}
