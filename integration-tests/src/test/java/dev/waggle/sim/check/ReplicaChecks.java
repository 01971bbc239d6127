package dev.waggle.sim.check;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.sim.manager.SimManager;
import dev.waggle.sim.manager.StateHash;
import java.util.HashMap;
import java.util.Map;

/** Checks that all managers have the same state at the same log index. */
final class ReplicaChecks {
  /** The interval of the costly full comparison. The hash sees only an entry's events. */
  private static final int WHOLE_EVERY = 32;

  private final Invariants invariants;
  private final Map<Long, Long> hashes = new HashMap<>();
  private final Map<Long, String> digests = new HashMap<>();

  ReplicaChecks(Invariants invariants) {
    this.invariants = invariants;
  }

  void compare(SimManager manager) {
    ClusterState state = manager.state();
    long index = state.appliedIndex();
    Long hash = hashes.putIfAbsent(index, manager.hash());
    require(hash == null || hash == manager.hash(), manager, index);
    if (index % WHOLE_EVERY == 0 && invariants.comparesWholeStates()) {
      String digest = digests.putIfAbsent(index, manager.digest());
      require(digest == null || digest.equals(manager.digest()), manager, index);
      StateHash whole = new StateHash();
      whole.installed(state.snapshot());
      invariants.require(
          whole.value() == manager.hash(),
          "events tell not all that an entry did, at index " + index);
    }
  }

  private void require(boolean equal, SimManager manager, long index) {
    invariants.require(equal, () -> "states differ at index " + index + " on " + manager.host());
  }

  /** Clears the hashes after a log truncation, since indexes will be reused. */
  void forget() {
    hashes.clear();
    digests.clear();
  }
}
