package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.agents.nettable.SwarmThrottle;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Caches the live node statuses until their inputs change. */
final class LiveStatusCache {
  private static final int NODES_PER_MILLI = 2;

  /** The maximum age of the result, since some messages expire without an event. */
  private static final long MAX_AGE_MILLIS = 10_000;

  private final SwarmThrottle pace = new SwarmThrottle();
  private SortedMap<NodeId, LiveStatus> statuses = new TreeMap<>();
  private List<Object> inputs = List.of();
  private long computedMillis;

  void clear() {
    pace.clear();
    inputs = List.of();
  }

  /**
   * @param revision see {@link Dispatcher#revision}
   */
  SortedMap<NodeId, LiveStatus> get(LiveStatuses source, ClusterState state, long revision) {
    long now = source.nowMillis();
    if (!pace.allows(now)) {
      return statuses;
    }
    List<Object> newInputs =
        List.of(
            revision,
            state.nodes(),
            state.allocations().overlaysOnAllNodes(),
            state.allocations().hasTasks(),
            Map.copyOf(source.degraded().impairments().missed()));
    if (!newInputs.equals(inputs) || now - computedMillis >= MAX_AGE_MILLIS) {
      statuses = source.compute(state);
      computedMillis = now;
      int nodes = state.nodes().size();
      pace.pause(nodes, nodes / NODES_PER_MILLI, now);
    }
    inputs = newInputs;
    return statuses;
  }
}
