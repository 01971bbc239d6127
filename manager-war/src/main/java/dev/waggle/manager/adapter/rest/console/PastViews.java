package dev.waggle.manager.adapter.rest.console;

import static dev.waggle.manager.core.state.decision.RejectedException.badParameter;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.HistoryResource;
import dev.waggle.manager.core.reading.console.ViewAnswer;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.console.Views;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.history.HistoryReader;
import dev.waggle.manager.core.reading.history.rewind.Past;
import dev.waggle.manager.core.reading.history.rewind.PastMoment;
import dev.waggle.manager.core.reading.history.rewind.Traces;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.Cluster;
import dev.waggle.node.WorkLimiter;
import java.lang.ref.SoftReference;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Computes the console's views for a past time, one request at a time. It caches the last
 * reconstructed state, because all pages of the console ask for the same time. Thread-safe.
 */
final class PastViews {
  /** How far a client's clock may be ahead. Times within this margin mean now. */
  private static final Duration MAX_SKEW = Duration.ofMinutes(5);

  private static final int MAX_WAITING = 7;

  private record CachedPast(Past past, Views views) {
    /** Whether the cache is valid. For a time after the last history row, any write outdates it. */
    boolean isValidFor(Instant at, ClusterState now) {
      return past.at().equals(at)
          && past.state().cluster().map(Cluster::key).equals(now.cluster().map(Cluster::key))
          && (past.isFinal() || past.state().appliedIndex() == now.appliedIndex());
    }
  }

  private final HistoryReader history;
  private final InstantSource clock;
  private final WorkLimiter limiter = new WorkLimiter(1, MAX_WAITING, Duration.ofSeconds(20));

  /** A soft reference, because it holds a whole cluster state. */
  private SoftReference<CachedPast> cache = new SoftReference<>(null);

  PastViews(HistoryReader history, InstantSource clock) {
    this.history = history;
    this.clock = clock;
  }

  /**
   * Returns the view's JSON fields, plus {@code Past}.
   *
   * @throws RejectedException as the view does, or if the history does not reach the moment
   */
  Map<String, Object> answer(ClusterState now, String path, Map<String, List<String>> parameters) {
    Map<String, List<String>> others = new HashMap<>(parameters);
    Instant at = moment(Optional.ofNullable(others.remove("at")).orElse(List.of()));
    ViewQuery query = ViewQuery.parse(path, others);
    return limiter.run(
        () -> {
          CachedPast cached = rewind(now, at);
          return toJson(cached.views().answer(query), new PastMoment(at, cached.past().unknown()));
        },
        PastViews::busy);
  }

  private Instant moment(List<String> values) {
    if (values.size() != 1 || values.getFirst().isEmpty()) {
      throw badParameter("give the parameter at once: a time in RFC 3339, or seconds since 1970");
    }
    Instant at = HistoryResource.time("at", values.getFirst());
    if (at.isAfter(clock.instant().plus(MAX_SKEW))) {
      throw badParameter(at + " is in the future: use an earlier time");
    }
    return at;
  }

  private static Map<String, Object> busy() {
    throw RejectedException.unavailable(
        "too many clients are reading the past on this manager: try again");
  }

  private CachedPast rewind(ClusterState now, Instant at) {
    CachedPast last = cache.get();
    if (last == null || !last.isValidFor(at, now)) {
      Past past =
          history
              .backwardsFrom(now.appliedIndex(), rows -> Traces.read(now, at, rows))
              .then(Past::of)
              .orThrow();
      last = new CachedPast(past, new Views(past.state(), RuntimeFacts.NONE));
      cache = new SoftReference<>(last);
    }
    return last;
  }

  private static Map<String, Object> toJson(ViewAnswer answer, PastMoment moment) {
    Map<?, ?> view = EngineJson.api().fromJson(EngineJson.api().toJsonBytes(answer), Map.class);
    Map<String, Object> fields = new LinkedHashMap<>();
    view.forEach((name, value) -> fields.put(String.valueOf(name), value));
    fields.put("Past", moment);
    return fields;
  }
}
