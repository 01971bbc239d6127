package dev.waggle.manager.adapter.rest.console;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.rest.HistoryResource;
import dev.waggle.manager.core.reading.console.ViewAnswer;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.console.Views;
import dev.waggle.manager.core.reading.health.Facts;
import dev.waggle.manager.core.reading.history.HistoryReader;
import dev.waggle.manager.core.reading.history.rewind.Past;
import dev.waggle.manager.core.reading.history.rewind.PastMoment;
import dev.waggle.manager.core.reading.history.rewind.Traces;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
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
  private static final Duration AHEAD = Duration.ofMinutes(5);

  private static final int WAITING = 7;

  private record Kept(Past past, Views views) {
    /** Whether the cache is valid. For a time after the last history row, any write outdates it. */
    boolean shows(Instant at, ClusterState now) {
      return past.at().equals(at)
          && past.state().cluster().map(Cluster::key).equals(now.cluster().map(Cluster::key))
          && (past.over() || past.state().appliedIndex() == now.appliedIndex());
    }
  }

  private final HistoryReader history;
  private final InstantSource clock;
  private final WorkLimiter limiter = new WorkLimiter(1, WAITING, Duration.ofSeconds(20));

  /** A soft reference, because it holds a whole cluster state. */
  private SoftReference<Kept> kept = new SoftReference<>(null);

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
          Kept then = rewound(now, at);
          return members(then.views().answer(query), new PastMoment(at, then.past().unknown()));
        },
        PastViews::busy);
  }

  private Instant moment(List<String> values) {
    if (values.size() != 1 || values.get(0).isEmpty()) {
      throw refused("give the parameter at once: a time in RFC 3339, or seconds since 1970");
    }
    Instant at = HistoryResource.time("at", values.get(0));
    if (at.isAfter(clock.instant().plus(AHEAD))) {
      throw refused(at + " is in the future: use an earlier time");
    }
    return at;
  }

  private static Map<String, Object> busy() {
    throw new RejectedException(
        Rejection.unavailable("too many clients are reading the past on this manager: try again"));
  }

  private Kept rewound(ClusterState now, Instant at) {
    Kept last = kept.get();
    if (last == null || !last.shows(at, now)) {
      Past past =
          history
              .backwardsFrom(now.appliedIndex(), rows -> Traces.read(now, at, rows))
              .then(Past::of)
              .orThrow();
      last = new Kept(past, new Views(past.state(), Facts.NONE));
      kept = new SoftReference<>(last);
    }
    return last;
  }

  private static Map<String, Object> members(ViewAnswer answer, PastMoment moment) {
    Map<?, ?> view = EngineJson.api().fromJson(EngineJson.api().toJsonBytes(answer), Map.class);
    Map<String, Object> members = new LinkedHashMap<>();
    view.forEach((name, value) -> members.put(String.valueOf(name), value));
    members.put("Past", moment);
    return members;
  }

  private static RejectedException refused(String message) {
    return new RejectedException(Rejection.badParameter(message));
  }
}
