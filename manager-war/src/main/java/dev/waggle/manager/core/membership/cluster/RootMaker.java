package dev.waggle.manager.core.membership.cluster;

import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.model.spec.cluster.CaConfig;

/** Port: the cryptography with which a root rotation begins. Runs on the request's thread. */
public interface RootMaker {

  /**
   * A root to rotate to.
   *
   * @param rotation without a bridge
   * @param shown as the API shows it once it is the swarm's
   */
  record NextRoot(Cluster.RootRotation rotation, TlsInfo shown) {}

  /**
   * The root that the settings bring along, or else a new one.
   *
   * @throws dev.waggle.manager.core.state.decision.RejectedException 400 if what they bring is
   *     unusable
   */
  NextRoot next(Cluster present, CaConfig asked);

  /**
   * For settings that keep the roots.
   *
   * @throws dev.waggle.manager.core.state.decision.RejectedException 400 if they leave a root with
   *     neither its key nor an external CA
   */
  void requireSigners(Cluster present, CaConfig asked);
}
