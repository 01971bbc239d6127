package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.LockSetting;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.RenewGrant;
import dev.waggle.manager.core.cluster.RoleChange;
import dev.waggle.node.NodeCredentials;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;

/**
 * Makes this node what its next certificate says: the same with a younger one, a manager, or a
 * worker. The agent and its tasks are not concerned. On the lifecycle's thread.
 */
final class RoleSwitch {
  private static final Logger LOG = System.getLogger(RoleSwitch.class.getName());
  private final NodeRuntime runtime;
  private final LearnerPromotion seating;

  RoleSwitch(NodeRuntime runtime, LearnerPromotion seating) {
    this.runtime = runtime;
    this.seating = seating;
  }

  void take(RenewGrant grant, NodeCredentials credentials) {
    Optional<NodeIdentity> self =
        runtime.home().identity().filter(identity -> identity.stage().isMember());
    if (self.isEmpty()) {
      return; // it has left meanwhile
    }
    RoleChange change = RoleChange.of(self.get(), grant);
    if (change instanceof RoleChange.Foreign foreign) {
      throw new IllegalStateException(foreign.why());
    }
    if (change instanceof RoleChange.Keeps keeps) {
      runtime.renewed(keeps.next(), credentials);
    } else if (change instanceof RoleChange.Becomes becomes) {
      LOG.log(Level.INFO, "this node is a " + becomes.next().role().apiName() + " now");
      become(becomes.next(), credentials, grant.lock().orElse(LockSetting.NONE));
    } else {
      throw new AssertionError("unreachable: " + change);
    }
  }

  private void become(NodeIdentity next, NodeCredentials credentials, LockSetting lock) {
    runtime.closePartsToBecome(next);
    runtime.done(Step.CLOSED);
    runtime.home().become(next, credentials, lock);
    runtime.done(Step.IDENTITY_KEPT);
    if (LearnerPromotion.isNeeded(next)) {
      seating.begin();
    } else {
      runtime.open(next);
    }
  }
}
