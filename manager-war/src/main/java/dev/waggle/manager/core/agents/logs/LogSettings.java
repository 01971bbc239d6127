package dev.waggle.manager.core.agents.logs;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.cluster.ClusterSpec;
import dev.waggle.protocol.logs.LogRules;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The settings for kept logs. They are labels of the cluster's spec. */
public final class LogSettings {
  public static final Duration MIN_AGE = Duration.ofMinutes(1);
  public static final Duration MAX_AGE = Duration.ofDays(365);
  public static final long MIN_SIZE = 1 << 20;
  public static final long MAX_SIZE = 1L << 40;

  private static final String KEEP = Label.PREFIX + "keep-logs";
  private static final String SECONDS = Label.PREFIX + "logs-max-age";
  private static final String BYTES = Label.PREFIX + "logs-max-size";

  private LogSettings() {}

  public static LogRules of(ClusterState state) {
    return state.cluster().map(LogSettings::of).orElse(LogRules.DEFAULT);
  }

  private static LogRules of(Cluster cluster) {
    Map<String, String> labels = cluster.spec().labelsOrEmpty();
    return new LogRules(
        !"off".equals(labels.get(KEEP)),
        number(labels, SECONDS, MIN_AGE.toSeconds(), MAX_AGE.toSeconds())
            .map(Duration::ofSeconds)
            .orElse(LogRules.DEFAULT.maxAge()),
        number(labels, BYTES, MIN_SIZE, MAX_SIZE).orElse(LogRules.DEFAULT.maxSize()),
        cluster.bookkeeping().deletedLogs().orElse(List.of()));
  }

  /** A default has no label, so that a swarm's spec is Docker's until a setting is changed. */
  public static ClusterSpec set(ClusterSpec spec, LogRules rules) {
    Map<String, String> labels = new TreeMap<>(spec.labelsOrEmpty());
    LogRules usual = LogRules.DEFAULT;
    put(labels, KEEP, rules.keep() ? "on" : "off", "on");
    put(labels, SECONDS, rules.maxAge().toSeconds(), usual.maxAge().toSeconds());
    put(labels, BYTES, rules.maxSize(), usual.maxSize());
    return spec.withLabels(Optional.of(labels));
  }

  private static void put(Map<String, String> labels, String key, Object value, Object usual) {
    labels.compute(key, (_, _) -> value.equals(usual) ? null : value.toString());
  }

  /** {@code swarm init} stores any label. */
  private static Optional<Long> number(Map<String, String> labels, String key, long min, long max) {
    return Optional.ofNullable(labels.get(key))
        .filter(text -> text.matches("\\d{1,18}"))
        .map(Long::valueOf)
        .filter(number -> number >= min && number <= max);
  }
}
