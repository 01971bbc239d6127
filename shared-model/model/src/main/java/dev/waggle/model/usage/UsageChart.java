package dev.waggle.model.usage;

import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/**
 * The usage of the last hour, as far as the current leader has sampled it.
 *
 * @param points oldest first. A step without a point, or without a figure, is a gap
 * @param marks oldest first
 */
public record UsageChart(long stepSeconds, List<ChartPoint> points, List<ChartMark> marks) {
  /** The mean usage during one step, and how many tasks were measured. */
  public record ChartPoint(
      Instant at, OptionalLong nanoCpus, OptionalLong memoryBytes, int tasks) {}

  /**
   * @param kind {@code deploy}, {@code restart} or {@code scale}
   */
  public record ChartMark(Instant at, String kind, String text) {}
}
