package dev.waggle.agent.app.network;

import dev.waggle.agent.adapter.store.NetworkFile;
import dev.waggle.agent.app.network.NetworkCoordinator.Desired;
import dev.waggle.agent.app.network.NetworkCoordinator.Self;
import dev.waggle.agent.core.network.DataPlane;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.model.id.NodeId;
import java.util.Optional;

/** The node's WireGuard key. It is deleted when the node leaves its swarm. Not thread-safe. */
final class TunnelKey {
  private final DataPlane plane;
  private final NetworkFile file;
  private Optional<NodeId> owner = Optional.empty();
  private Optional<String> publicKey = Optional.empty();

  private boolean ownerSaved;

  TunnelKey(DataPlane plane, NetworkFile file) {
    this.plane = plane;
    this.file = file;
  }

  /**
   * Deletes the key if its membership is over, also one that never got a table.
   *
   * @param wanted the saved table, which identifies the owner of an older version's key
   * @return whether a membership begins, which needs a key
   */
  boolean updateOwner(Desired desired, Optional<DesiredNetworks> wanted) {
    Optional<NodeId> self = desired.self().map(Self::node);
    boolean joined = self.isPresent() && !self.equals(owner);
    if (desired.left()
        || owner
            .or(file::keyOwner)
            .or(() -> wanted.map(DesiredNetworks::self))
            .filter(desired::hasLeft)
            .isPresent()) {
      file.deleteKey();
    }
    if (desired.left() || joined) {
      owner = self;
      publicKey = Optional.empty();
      ownerSaved = false;
    }
    return joined;
  }

  /** Loads or creates the key, but only for a member whose host supports networks. */
  void load(boolean supported) {
    publicKey = supported && owner.isPresent() ? plane.tunnelKey() : Optional.empty();
    if (publicKey.isPresent() && !ownerSaved) {
      ownerSaved = owner.filter(file::saveKeyOwner).isPresent();
    }
  }

  Optional<String> publicKey() {
    return publicKey;
  }
}
