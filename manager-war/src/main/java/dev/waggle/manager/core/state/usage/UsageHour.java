package dev.waggle.manager.core.state.usage;

import dev.waggle.model.usage.Measure;
import dev.waggle.model.usage.Use;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A service's or node's resource usage in the last hour. Times are cluster time, and lists begin
 * with the oldest.
 *
 * @param deployedMillis since when the figures are those of the present spec
 */
public record UsageHour(List<Point> points, List<Mark> marks, long deployedMillis) {
  public static final UsageHour EMPTY = new UsageHour(List.of(), List.of(), 0);
  public static final long STEP_MILLIS = 30_000;
  static final int MAX_MARKS = 40;
  private static final long KEPT_MILLIS = 3_600_000;

  /**
   * The means of one step. A missing figure is NaN, which keeps a point at 48 bytes.
   *
   * @param peakMemory of the largest task
   */
  public record Point(
      long atMillis, float cpu, float memory, float peakMemory, int tasks, int samples) {
    static Point of(long nowMillis, Use use, long peakMemory, int tasks) {
      return new Point(
          stepOf(nowMillis),
          packed(use.nanoCpus()),
          packed(use.memoryBytes()),
          (float) peakMemory,
          tasks,
          1);
    }

    private static float packed(OptionalLong amount) {
      return amount.isPresent() ? (float) amount.getAsLong() : Float.NaN;
    }

    public OptionalLong amount(Measure measure) {
      float amount = measure == Measure.CPU ? cpu : memory;
      return Float.isNaN(amount) ? OptionalLong.empty() : OptionalLong.of((long) amount);
    }

    private Point plus(Point next) {
      return new Point(
          atMillis,
          mean(cpu, next.cpu),
          mean(memory, next.memory),
          Math.max(peakMemory, next.peakMemory),
          Math.max(tasks, next.tasks),
          samples + 1);
    }

    private float mean(float average, float next) {
      if (Float.isNaN(next)) {
        return average;
      }
      return Float.isNaN(average) ? next : average + (next - average) / (samples + 1);
    }
  }

  /** The kinds of marks on a chart. Excess marks are dropped in this order. */
  public enum Cause {
    RESTART,
    SCALE,
    DEPLOY
  }

  /**
   * @param more the number of further events with this cause in the same step
   */
  public record Mark(long atMillis, Cause cause, String text, int more) {}

  private static long stepOf(long millis) {
    return millis - millis % STEP_MILLIS;
  }

  UsageHour plus(Point point) {
    List<Point> all = new ArrayList<>(points);
    int last = all.size() - 1;
    all.add(
        last >= 0 && all.get(last).atMillis() == point.atMillis()
            ? all.remove(last).plus(point)
            : point);
    return new UsageHour(List.copyOf(all), marks, deployedMillis);
  }

  UsageHour withMark(long nowMillis, Cause cause, String text) {
    List<Mark> all = new ArrayList<>(marks);
    Optional<Mark> sameStep =
        all.stream()
            .filter(mark -> mark.cause() == cause && stepOf(mark.atMillis()) == stepOf(nowMillis))
            .findFirst();
    sameStep.ifPresent(all::remove);
    if (all.size() == MAX_MARKS) {
      all.remove(Collections.min(all, Comparator.comparing(Mark::cause)));
    }
    all.add(new Mark(nowMillis, cause, text, sameStep.map(mark -> mark.more() + 1).orElse(0)));
    return new UsageHour(
        points, List.copyOf(all), cause == Cause.DEPLOY ? nowMillis : deployedMillis);
  }

  UsageHour deployedAt(long millis) {
    return new UsageHour(points, marks, millis);
  }

  UsageHour trimmedAt(long nowMillis) {
    long oldest = nowMillis - KEPT_MILLIS;
    return new UsageHour(
        points.stream().dropWhile(point -> point.atMillis() <= oldest).toList(),
        marks.stream().dropWhile(mark -> mark.atMillis() <= oldest).toList(),
        deployedMillis);
  }

  boolean isEmpty() {
    return points.isEmpty() && marks.isEmpty();
  }
}
