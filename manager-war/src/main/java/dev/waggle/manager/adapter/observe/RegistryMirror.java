package dev.waggle.manager.adapter.observe;

import dev.waggle.manager.core.reading.monitor.Metric;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.metrics.Counter;
import org.eclipse.microprofile.metrics.Metadata;
import org.eclipse.microprofile.metrics.MetricID;
import org.eclipse.microprofile.metrics.MetricRegistry;
import org.eclipse.microprofile.metrics.Tag;

/**
 * Copies a snapshot of gauges and counters into a MicroProfile registry, and removes those of
 * deleted services and networks. Only one thread at a time may update it.
 */
public final class RegistryMirror {
  private final MetricRegistry registry;
  private final Map<MetricID, Number> values = new ConcurrentHashMap<>();

  public RegistryMirror(MetricRegistry registry) {
    this.registry = registry;
  }

  /** Replaces the registry's values. {@code metrics} must not contain histograms. */
  public void update(List<Metric> metrics) {
    Set<MetricID> gone = new HashSet<>(values.keySet());
    for (Metric metric : metrics) {
      Metadata about =
          Metadata.builder().withName(metric.name()).withDescription(metric.help()).build();
      for (Metric.Sample sample : metric.samples()) {
        Tag[] tags =
            sample.labels().entrySet().stream()
                .map(label -> new Tag(label.getKey(), label.getValue()))
                .toArray(Tag[]::new);
        MetricID id = new MetricID(metric.name(), tags);
        gone.remove(id);
        boolean isNew = values.put(id, plain(sample.value())) == null;
        if (metric.type() == Metric.Type.COUNTER) {
          count(id, about, (long) sample.value());
        } else if (isNew) {
          registry.gauge(about, () -> values.getOrDefault(id, 0), tags);
        }
      }
    }
    for (MetricID id : gone) {
      registry.remove(id);
      values.remove(id);
    }
  }

  /** A counter cannot decrease, so it is replaced when its source was reset. */
  private void count(MetricID id, Metadata about, long total) {
    if (registry.counter(about, id.getTagsAsArray()).getCount() > total) {
      registry.remove(id);
    }
    Counter counter = registry.counter(about, id.getTagsAsArray());
    counter.inc(total - counter.getCount());
  }

  /** Returns whole numbers as longs, because scripts expect {@code 1}, not {@code 1.0}. */
  private static Number plain(double value) {
    if (value == Math.rint(value)) {
      return (long) value;
    }
    return value;
  }
}
