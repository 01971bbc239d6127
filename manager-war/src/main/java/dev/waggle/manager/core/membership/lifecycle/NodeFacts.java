package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.NodeIdentity;
import java.time.Instant;
import java.util.Optional;

/** The inputs that the lifecycle can read without blocking. All of them are in memory. */
public interface NodeFacts {

  /** A monotonic clock that starts near zero. */
  long nanos();

  Instant wallClock();

  /** Returns a random number, uniform in [0, 1). */
  double random();

  /** Returns an epoch with this number and a random nonce that makes it unique. */
  Epoch freshEpoch(long count);

  /** The data directory, for messages. */
  String directory();

  /** Returns the identity as it is stored on disk. */
  Optional<NodeIdentity> identity();

  /** The error of a node whose identity is damaged beyond repair. */
  Optional<String> identityLost();

  Optional<PendingJoin> pendingJoin();

  boolean isLocked();

  /** Returns the Raft log; empty while it is closed. */
  Optional<OpenLog> log();

  default boolean leads() {
    return log().filter(OpenLog::leads).isPresent();
  }

  default boolean hasLeader() {
    return log().filter(OpenLog::hasLeader).isPresent();
  }

  /** The state as far as the open log is applied. */
  default Optional<ClusterState> appliedState() {
    return log().map(OpenLog::state);
  }
}
