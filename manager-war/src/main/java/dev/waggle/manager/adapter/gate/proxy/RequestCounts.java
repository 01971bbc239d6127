package dev.waggle.manager.adapter.gate.proxy;

import dev.waggle.manager.core.reading.monitor.Histogram;
import dev.waggle.manager.core.reading.monitor.Metric;
import dev.waggle.manager.core.reading.monitor.Metric.Sample;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The gate's request metrics. Label values are bounded, whatever clients send. Thread-safe. */
public final class RequestCounts {
  private static final Set<String> METHODS = Set.of("GET", "HEAD", "POST", "PUT", "DELETE");

  /** The API that a request belongs to. */
  enum Api {
    SWARM,
    ENGINE,
    /** Requests from other nodes, so that a forwarded one is not counted as SWARM twice. */
    CLUSTER;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private record Kind(Api api, String method, int status) {
    Map<String, String> labels() {
      return Map.of("api", api.label(), "method", method, "code", Integer.toString(status));
    }
  }

  private final Map<Kind, Long> counts = new ConcurrentHashMap<>();
  private final Map<Api, Histogram> times = new ConcurrentHashMap<>();

  /**
   * @param nanos the time until the response's head, because a stream may never end
   */
  void add(Api api, String method, int status, long nanos) {
    counts.merge(new Kind(api, METHODS.contains(method) ? method : "other", status), 1L, Long::sum);
    times.compute(api, (_, old) -> (old == null ? Histogram.NONE : old).plus(nanos));
  }

  public List<Metric> metrics() {
    return List.of(
        new Metric(
            "waggle_http_requests_total",
            Metric.Type.COUNTER,
            "Requests that this node has answered.",
            counts.entrySet().stream()
                .sorted(Comparator.comparing(count -> count.getKey().toString()))
                .map(one -> new Sample("", one.getKey().labels(), one.getValue().doubleValue()))
                .toList()),
        new Metric(
            "waggle_http_request_duration_seconds",
            Metric.Type.HISTOGRAM,
            "Time until the first byte of the answer.",
            Stream.of(Api.values())
                .flatMap(api ->
                    times
                        .getOrDefault(api, Histogram.NONE)
                        .samples(Map.of("api", api.label()))
                        .stream())
                .toList()));
  }
}
