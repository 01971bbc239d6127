package dev.waggle.manager.core.reading.monitor;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The text format of Prometheus, version 0.0.4. */
public final class Exposition {
  public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

  private Exposition() {}

  public static String of(List<Metric> metrics) {
    StringBuilder text = new StringBuilder();
    for (Metric metric : metrics) {
      if (!metric.samples().isEmpty()) {
        write(metric, text);
      }
    }
    return text.toString();
  }

  /**
   * The text with each series once. Payara writes its scopes twice, which strict parsers refuse.
   */
  public static String distinct(String text) {
    Set<String> seen = new HashSet<>();
    return text.lines()
        .filter(line ->
            seen.add(line.startsWith("#") ? line : line.substring(0, line.lastIndexOf(' ') + 1)))
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  private static void write(Metric metric, StringBuilder text) {
    String type = metric.type().name().toLowerCase(Locale.ROOT);
    text.append("# HELP " + metric.name() + " " + metric.help() + "\n");
    text.append("# TYPE " + metric.name() + " " + type + "\n");
    for (Metric.Sample sample : metric.samples()) {
      text.append(metric.name()).append(sample.suffix()).append(labels(sample.labels()));
      text.append(' ').append(number(sample.value())).append('\n');
    }
  }

  private static String labels(Map<String, String> labels) {
    return labels.isEmpty()
        ? ""
        : new TreeMap<>(labels)
            .entrySet().stream()
                .map(label -> label.getKey() + "=\"" + escaped(label.getValue()) + '"')
                .collect(Collectors.joining(",", "{", "}"));
  }

  private static String escaped(String value) {
    return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }

  static String number(double value) {
    return value == Math.rint(value) ? Long.toString((long) value) : Double.toString(value);
  }
}
