package dev.waggle.manager.core.reading.monitor;

import java.util.List;
import java.util.Map;

/** A metric family in Prometheus' sense: a name, and a value for each set of labels. */
public record Metric(String name, Type type, String help, List<Sample> samples) {
  public enum Type {
    GAUGE,
    COUNTER,
    HISTOGRAM
  }

  /**
   * One line of a scrape.
   *
   * @param suffix of a histogram's lines: {@code _bucket}, {@code _sum} or {@code _count}
   */
  public record Sample(String suffix, Map<String, String> labels, double value) {
    public static Sample of(double value) {
      return new Sample("", Map.of(), value);
    }

    public static Sample of(String label, String text, double value) {
      return new Sample("", Map.of(label, text), value);
    }
  }

  public Metric {
    samples = List.copyOf(samples);
  }

  public static Metric gauge(String name, String help, double value) {
    return gauge(name, help, List.of(Sample.of(value)));
  }

  public static Metric gauge(String name, String help, List<Sample> samples) {
    return new Metric(name, Type.GAUGE, help, samples);
  }

  /** A gauge that is 1 or 0. */
  public static Metric flag(String name, String help, boolean value) {
    return gauge(name, help, value ? 1 : 0);
  }
}
