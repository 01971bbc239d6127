package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.reading.policy.RebalanceReport;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.id.NodeId;
import java.util.Map;

/** Provides the console's views from this manager's own state. Needs no leader. Thread-safe. */
@FunctionalInterface
public interface ViewSource {
  /**
   * Returns the latest snapshot, the same instance until the state or the runtime facts change. May
   * block for a moment.
   *
   * @throws RejectedException if this node is no manager
   */
  Moment now();

  /** Returns the leader's live node statuses, also on a follower. May block briefly. */
  default Map<NodeId, LiveStatus> liveStatuses() {
    return Map.of();
  }

  /** Returns the resource usage samples. Only the leader has recent ones. */
  default UsageSnapshot usage() {
    return UsageSnapshot.NONE;
  }

  /** A snapshot of the state and of runtime facts, such as the current leader. Thread-safe. */
  interface Moment {
    /** Returns the data of one console page. */
    ViewAnswer answer(ViewQuery query);

    /** Explains why a service does not run as specified. */
    ServiceReport explain(String service);

    RebalanceReport rebalance();
  }
}
