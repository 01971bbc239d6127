package dev.waggle.manager.core.reading.usage;

import dev.waggle.manager.core.deciders.schedule.NodeChecks;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.usage.UsageHour;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Autoscale;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.usage.Measure;
import dev.waggle.model.usage.UsageHint;
import dev.waggle.model.usage.Use;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Suggests per-task limits and reservations when a service's usage is near its limit or far from
 * its reservation.
 */
record Hints(
    ClusterState state,
    NodeChecks checks,
    Service service,
    List<Task> tasks,
    UsageHour hour,
    UsageSnapshot usage) {
  private static final double LIMIT_FACTOR = 1.5;
  private static final double MARGIN = 1.2;
  private static final int MIN_RATIO = 2;
  private static final int STEPS_AT_LIMIT = 3;
  private static final int STEPS_FOR_RESERVATION = 20;
  private static final int MB_SHIFT = 20;

  /** Suggested amounts are rounded up to multiples of this. */
  private static final Use GRAIN = Use.of(10_000_000, 16L << MB_SHIFT);

  /** A smaller difference is not worth an update. */
  private static final Use MIN_DIFFERENCE = Use.of(100_000_000, 64L << MB_SHIFT);

  /** A task that uses at least this much should have a reservation. */
  private static final Use LARGE = Use.of(500_000_000, 256L << MB_SHIFT);

  List<UsageHint> all() {
    // During an update the samples mix two specs.
    if (tasks.isEmpty()
        || service.bookkeeping().updateRun().isPresent()
        || service.isUpdatePaused()) {
      return List.of();
    }
    return Stream.of(Measure.MEMORY, Measure.CPU)
        .flatMap(measure -> ofLimit(measure).or(() -> ofReservation(measure)).stream())
        .toList();
  }

  private Optional<UsageHint> ofLimit(Measure measure) {
    long limit = measure.limit(service.spec().taskTemplateOrEmpty());
    long used = measure == Measure.MEMORY ? usage.summary(tasks, measure).getMax() : sustainedCpu();
    long raised =
        limit == 0
            ? 0
            : Math.min(
                rounded(measure, limit * LIMIT_FACTOR),
                minOverNodes((node, _) -> measure.of(node.description().resources())));
    if (raised <= limit || used < limit * Measure.NEAR_LIMIT) {
      return Optional.empty();
    }
    String text =
        "a task uses %s, and is %s at its limit of %s"
            .formatted(
                measure.text(used),
                measure == Measure.CPU ? "throttled" : "killed",
                measure.text(limit));
    if (scaledBy(measure).isPresent()
        && measure.reservation(service.spec().taskTemplateOrEmpty()) == 0) {
      text += "; a higher limit also raises the target of autoscaling";
    }
    return Optional.of(
        new UsageHint(text, "--limit-" + measure.word(), flagValue(measure, raised), true));
  }

  /** Returns a task's sustained CPU use; 0 with too few samples, or if autoscaling can grow. */
  private long sustainedCpu() {
    long[] recent =
        samples(Measure.CPU, usage.nowMillis() - (STEPS_AT_LIMIT + 1) * UsageHour.STEP_MILLIS);
    boolean grows =
        scaledBy(Measure.CPU)
            .filter(policy -> service.spec().replicas() < policy.max())
            .isPresent();
    return recent.length < STEPS_AT_LIMIT || grows ? 0 : recent[0];
  }

  /** Suggests a reservation, unless autoscaling uses this measure: its target would change, too. */
  private Optional<UsageHint> ofReservation(Measure measure) {
    long[] samples = samples(measure, 0);
    if (samples.length < STEPS_FOR_RESERVATION || scaledBy(measure).isPresent()) {
      return Optional.empty();
    }
    TaskSpec task = service.spec().taskTemplateOrEmpty();
    // CPU can be shared in a burst, so take its 90th percentile. For memory take the peak.
    long used =
        samples[measure == Measure.CPU ? (samples.length - 1) * 9 / 10 : samples.length - 1];
    long reserved = measure.reservation(task);
    if (Math.max(used, reserved) / MIN_RATIO < Math.min(used, reserved)
        || Math.abs(used - reserved)
            < measure.of(reserved == 0 ? LARGE : MIN_DIFFERENCE).orElseThrow()) {
      return Optional.empty();
    }
    String text =
        "in the last %s a task has used %s %s, and it reserves %s"
            .formatted(
                Words.roughly(Duration.ofMillis(samples.length * UsageHour.STEP_MILLIS)),
                measure == Measure.CPU ? "about" : "up to",
                measure.text(used),
                reserved == 0 ? "nothing" : measure.text(reserved));
    long limit = measure.limit(task) == 0 ? Long.MAX_VALUE : measure.limit(task);
    // Stay within the free capacity, or the update would stop a task and not fit the new one.
    long room =
        reserved
            + minOverNodes((node, count) -> Math.max(0, measure.of(checks.free(node))) / count);
    long grain = measure.of(GRAIN).orElseThrow();
    long advised = Math.min(Math.min(limit, room) / grain * grain, rounded(measure, used * MARGIN));
    if (used > reserved && advised <= reserved) {
      return Optional.empty();
    }
    return Optional.of(
        new UsageHint(text, "--reserve-" + measure.word(), flagValue(measure, advised), false));
  }

  /** Returns the minimum of {@code amount(node, task count)} over the service's nodes. */
  private long minOverNodes(BiFunction<Node, Long, Long> amount) {
    return tasks.stream()
        .flatMap(task -> task.nodeId().stream())
        .collect(Collectors.groupingBy(node -> node, Collectors.counting()))
        .entrySet()
        .stream()
        .mapToLong(on -> amount.apply(state.nodes().get(on.getKey()).orElseThrow(), on.getValue()))
        .min()
        .orElse(0);
  }

  private Optional<Autoscale> scaledBy(Measure measure) {
    return service.policies().autoscale().filter(policy -> policy.measures().contains(measure));
  }

  /** Returns the per-task samples since that time and the last deploy, in ascending order. */
  private long[] samples(Measure measure, long sinceMillis) {
    return hour.points().stream()
        .filter(point ->
            point.atMillis() >= Math.max(sinceMillis, hour.deployedMillis())
                && point.amount(measure).isPresent())
        .mapToLong(point ->
            (long) (measure == Measure.CPU ? point.cpu() / point.tasks() : point.peakMemory()))
        .sorted()
        .toArray();
  }

  private static long rounded(Measure measure, double amount) {
    long grain = measure.of(GRAIN).orElseThrow();
    return Math.max(1, (long) Math.ceil(amount / grain)) * grain;
  }

  private static String flagValue(Measure measure, long amount) {
    return measure == Measure.CPU ? Words.cpus(amount) : (amount >> MB_SHIFT) + "M";
  }
}
