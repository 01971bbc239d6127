package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.NodeIdentity;
import java.time.Instant;
import java.util.Optional;

/** What the lifecycle may read without waiting: all of it is in memory. */
public interface NodeFacts {

  /** A monotonic clock that starts near zero. */
  long nanos();

  Instant wallClock();

  /** Uniform in [0, 1). */
  double chance();

  /** An epoch that no other manager can have begun by chance. */
  Epoch freshEpoch(long count);

  /** The data directory, for messages. */
  String directory();

  /** As it is on disk. */
  Optional<NodeIdentity> identity();

  /** The error of a node whose identity is damaged beyond repair. */
  Optional<String> identityLost();

  Optional<PendingJoin> pendingJoin();

  boolean isLocked();

  /** Empty while it is closed. */
  Optional<OpenLog> log();

  default boolean leads() {
    return log().filter(OpenLog::leads).isPresent();
  }

  default boolean hasLeader() {
    return log().filter(OpenLog::hasLeader).isPresent();
  }

  /** The state as far as the open log is applied. */
  default Optional<ClusterState> applied() {
    return log().map(OpenLog::state);
  }
}
