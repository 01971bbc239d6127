package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import java.util.Optional;

/** The scheduler's filters, which this package cannot call. */
@FunctionalInterface
public interface NodeFit {
  /** Why the node cannot run one more task of the service. */
  Optional<String> refusal(ClusterState state, Service service, Node node);
}
