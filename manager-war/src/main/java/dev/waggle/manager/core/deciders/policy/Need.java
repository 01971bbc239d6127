package dev.waggle.manager.core.deciders.policy;

import dev.waggle.manager.core.deciders.restart.CrashLoop;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.manager.core.state.usage.Figures;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Autoscale;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.usage.Measure;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/**
 * The range of replicas that a service's usage requires. Missing samples widen the range, which
 * discourages scaling in either direction.
 *
 * @param min the replicas needed if the tasks without samples are idle
 * @param max the replicas needed if those tasks are fully loaded
 * @param figures the measured usage, as text for users
 */
public record Need(double min, double max, String figures) {
  /** Samples from this warm-up period are ignored: start-up cost says nothing about the load. */
  private static final long WARM_MILLIS = 30_000;

  public static Need of(ClusterState state, Service service, Autoscale policy, Figures known) {
    List<Task> tasks = state.tasksOf(service.id()).stream().filter(DesiredState::isWanted).toList();
    long broken =
        Math.max(
            0,
            service.spec().replicas()
                - tasks.stream().filter(task -> CrashLoop.of(state, task).isEmpty()).count());
    return policy.measures().stream()
        .map(
            measure ->
                by(
                    measure,
                    measure.of(policy.target()).orElseThrow(),
                    service,
                    tasks,
                    broken,
                    known))
        .reduce(
            (one, other) ->
                new Need(
                    Math.max(one.min, other.min),
                    Math.max(one.max, other.max),
                    one.figures.equals(other.figures)
                        ? one.figures
                        : one.figures + "; " + other.figures))
        .orElseThrow();
  }

  private static Need by(
      Measure measure, long target, Service service, List<Task> tasks, long broken, Figures known) {
    DoubleSummaryStatistics used =
        tasks.stream()
            .filter(task -> task.state() == TaskState.RUNNING)
            .flatMapToDouble(
                task ->
                    known
                        .mean(task, measure, task.bookkeeping().runningSinceMillis() + WARM_MILLIS)
                        .stream())
            .summaryStatistics();
    if (used.getCount() == 0) {
      return new Need(0, Double.POSITIVE_INFINITY, "no task that has run for 30 s has figures");
    }
    // A pending task counts with the average usage. Otherwise the service would never scale down in
    // a full swarm.
    long unplaced = tasks.stream().filter(Need::isUnplaced).count();
    long unknown = Math.max(service.spec().replicas(), tasks.size()) - used.getCount() - unplaced;
    double full =
        Math.max(
            used.getMax(),
            (double) Math.max(target, measure.share(service.spec().taskTemplateOrEmpty())));
    // Tasks at their CPU limit hide the load of failing slots, so add a replica per such slot.
    long limit = measure.limit(service.spec().taskTemplateOrEmpty());
    boolean throttled =
        measure == Measure.CPU && limit > 0 && used.getAverage() >= limit * Measure.NEAR_LIMIT;
    return new Need(
        used.getSum() / target + (throttled ? Math.min(broken, unknown) : 0),
        (used.getSum() + unplaced * used.getAverage() + unknown * full) / target,
        "%s %s, with a target of %s each%s"
            .formatted(
                Words.count(used.getCount(), "task", "uses", "use"),
                measure.text((long) used.getSum()),
                measure.text(target),
                unknown == 0 ? "" : " (" + unknown + " more without figures)"));
  }

  public static boolean isUnplaced(Task task) {
    return DesiredState.isWanted(task) && task.nodeId().isEmpty();
  }

  public boolean exceeds(long replicas) {
    return min > replicas * Autoscale.TOLERANCE;
  }
}
