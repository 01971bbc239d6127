package dev.waggle.manager.core.membership.cluster;

import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.model.spec.cluster.CaConfig;

/** Creates and validates root CAs for a rotation. Runs on the request's thread. */
public interface RootMaker {

  /**
   * A root to rotate to.
   *
   * @param rotation has no bridge certificate from an earlier rotation
   * @param tlsInfo the API's {@code TLSInfo} after the rotation
   */
  record NextRoot(Cluster.RootRotation rotation, TlsInfo tlsInfo) {}

  /**
   * Returns the root given in the settings, or else generates one.
   *
   * @throws dev.waggle.manager.core.state.decision.RejectedException 400 if the given root is
   *     unusable
   */
  NextRoot next(Cluster current, CaConfig requested);

  /**
   * Validates settings that start no rotation.
   *
   * @throws dev.waggle.manager.core.state.decision.RejectedException 400 if they leave a root with
   *     neither its key nor an external CA
   */
  void requireSigners(Cluster current, CaConfig requested);
}
