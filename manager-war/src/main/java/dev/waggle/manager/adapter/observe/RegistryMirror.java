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
    Set<MetricID> stale = new HashSet<>(values.keySet());
    for (Metric metric : metrics) {
      Metadata meta =
          Metadata.builder().withName(metric.name()).withDescription(metric.help()).build();
      for (Metric.Sample sample : metric.samples()) {
        Tag[] tags =
            sample.labels().entrySet().stream()
                .map(label -> new Tag(label.getKey(), label.getValue()))
                .toArray(Tag[]::new);
        MetricID id = new MetricID(metric.name(), tags);
        stale.remove(id);
        boolean isNew = values.put(id, narrow(sample.value())) == null;
        if (metric.type() == Metric.Type.COUNTER) {
          setCounter(id, meta, (long) sample.value());
        } else if (isNew) {
          registry.gauge(meta, () -> values.getOrDefault(id, 0), tags);
        }
      }
    }
    for (MetricID id : stale) {
      registry.remove(id);
      values.remove(id);
    }
  }

  /** A counter cannot decrease, so it is replaced when its source was reset. */
  private void setCounter(MetricID id, Metadata meta, long total) {
    if (registry.counter(meta, id.getTagsAsArray()).getCount() > total) {
      registry.remove(id);
    }
    Counter counter = registry.counter(meta, id.getTagsAsArray());
    counter.inc(total - counter.getCount());
  }

  /** Returns whole numbers as longs, because scripts expect {@code 1}, not {@code 1.0}. */
  private static Number narrow(double value) {
    if (value == Math.rint(value)) {
      return (long) value;
    }
    return value;
  }
}
