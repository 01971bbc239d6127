package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.agents.nettable.Pace;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Caches the live node statuses until their inputs change. */
final class ShownCache {
  private static final int SHOWN_PER_MILLI = 2;

  /** The maximum age of the result, since some messages expire without an event. */
  private static final long LONGEST_MILLIS = 10_000;

  private final Pace pace = new Pace();
  private SortedMap<NodeId, ShownStatus> shown = new TreeMap<>();
  private List<Object> inputs = List.of();
  private long shownMillis;

  void clear() {
    pace.clear();
    inputs = List.of();
  }

  /**
   * @param revision see {@link Dispatcher#revision}
   */
  SortedMap<NodeId, ShownStatus> of(ShownNodes source, ClusterState state, long revision) {
    long now = source.nowMillis();
    if (!pace.allows(now)) {
      return shown;
    }
    List<Object> read =
        List.of(
            revision,
            state.nodes(),
            state.holdings().everywhere(),
            state.holdings().hasTasks(),
            Map.copyOf(source.degraded().impairments().missed()));
    if (!read.equals(inputs) || now - shownMillis >= LONGEST_MILLIS) {
      shown = source.of(state);
      shownMillis = now;
      int nodes = state.nodes().size();
      pace.rest(nodes, nodes / SHOWN_PER_MILLI, now);
    }
    inputs = read;
    return shown;
  }
}
