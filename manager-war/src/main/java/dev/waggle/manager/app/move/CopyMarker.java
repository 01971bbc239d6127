package dev.waggle.manager.app.move;

import dev.waggle.manager.core.deciders.data.DataTransport;
import dev.waggle.manager.core.deciders.data.GivenUpCopies;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.policy.LocalData;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Lets the nodes mark their {@link GivenUpCopies}. The next search repeats what has failed. */
public record CopyMarker(Supplier<Optional<ClusterState>> state, DataTransport transport) {
  private static final Logger LOG = System.getLogger(CopyMarker.class.getName());

  /** Reads the state for each node: a mark may take long, and a person may pin a copy meanwhile. */
  public void mark(Inventory inventory) {
    for (NodeId id : inventory.reports().keySet()) {
      state
          .get()
          .ifPresent(now -> now.nodes().get(id).ifPresent(node -> mark(now, inventory, node)));
    }
  }

  private void mark(ClusterState now, Inventory inventory, Node node) {
    List<LocalData> copies = GivenUpCopies.unmarked(now, inventory, node);
    try {
      if (!copies.isEmpty()) {
        transport.markOld(node, node, copies);
      }
    } catch (RejectedException e) {
      LOG.log(Level.DEBUG, "cannot mark an old copy: {0}", e.getMessage());
    }
  }
}
