package dev.waggle.manager.core.reading.monitor;

import dev.waggle.manager.core.reading.monitor.Metric.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A histogram of durations with fixed buckets, so that those of all nodes add up. Immutable. */
public final class Histogram {
  private static final long[] LIMIT_MILLIS = {
    1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000
  };

  public static final Histogram NONE = new Histogram(new long[LIMIT_MILLIS.length + 1], 0);

  /** The count per bucket. The last bucket is for durations above all limits. */
  private final long[] counts;

  private final double seconds;

  private Histogram(long[] counts, double seconds) {
    this.counts = counts;
    this.seconds = seconds;
  }

  public Histogram plus(long nanos) {
    int bucket = 0;
    while (bucket < LIMIT_MILLIS.length && nanos > LIMIT_MILLIS[bucket] * 1_000_000) {
      bucket++;
    }
    long[] more = counts.clone();
    more[bucket]++;
    return new Histogram(more, seconds + nanos / 1e9);
  }

  /** Returns the histogram's Prometheus samples, each with these labels. */
  public List<Sample> samples(Map<String, String> labels) {
    List<Sample> samples = new ArrayList<>();
    long count = 0;
    for (int bucket = 0; bucket < counts.length; bucket++) {
      count += counts[bucket];
      Map<String, String> bucketLabels = new TreeMap<>(labels);
      bucketLabels.put(
          "le",
          bucket < LIMIT_MILLIS.length ? Exposition.number(LIMIT_MILLIS[bucket] / 1e3) : "+Inf");
      samples.add(new Sample("_bucket", bucketLabels, (double) count));
    }
    samples.add(new Sample("_sum", labels, seconds));
    samples.add(new Sample("_count", labels, (double) count));
    return samples;
  }
}
