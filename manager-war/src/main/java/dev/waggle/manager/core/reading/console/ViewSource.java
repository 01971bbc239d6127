package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.agents.dispatch.ShownStatus;
import dev.waggle.manager.core.reading.policy.RebalanceReport;
import dev.waggle.manager.core.state.usage.Figures;
import dev.waggle.model.id.NodeId;
import java.util.Map;

/** Port: the views of this manager's own state. It needs no leader. Safe for several threads. */
@FunctionalInterface
public interface ViewSource {
  /**
   * The newest state with its facts: the same object until one of them changes. May block for a
   * moment.
   *
   * @throws RejectedException if this node is no manager
   */
  Moment now();

  /** How the leader shows nodes, also on a manager that follows it. May block for a moment. */
  default Map<NodeId, ShownStatus> shown() {
    return Map.of();
  }

  /** Only the leader has fresh figures. */
  default Figures usage() {
    return Figures.NONE;
  }

  /** One state with its facts. Safe for several threads. */
  interface Moment {
    /** As {@link Views#answer}. */
    ViewAnswer answer(ViewQuery query);

    /** As {@link Views#explain}. */
    ServiceReport explain(String service);

    RebalanceReport rebalance();
  }
}
