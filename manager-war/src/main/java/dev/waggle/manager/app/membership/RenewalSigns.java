package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.Fence;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Node;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.ToldRole;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * What speaks for renewing a certificate at once: another role, or a new epoch, whose state may not
 * list it. A manager sees both in its own state; any node learns them from its agent's files.
 * Confined to one thread.
 */
final class RenewalSigns {
  private static final long FENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final NodeRuntime runtime;
  private final AgentDirectory agent;
  private Optional<ToldRole.Read> told = Optional.empty();
  private Optional<Fence> fence = Optional.empty();
  private Optional<NodeIdentity> readFor = Optional.empty();
  private long readNanos;

  /** A node that goes back to an earlier epoch has that identity before its agent has the fence. */
  private long settledEpoch;

  RenewalSigns(NodeRuntime runtime, AgentDirectory agent) {
    this.runtime = runtime;
    this.agent = agent;
  }

  /** The same text as long as the signs are the same; empty if there are none. */
  Optional<String> look(NodeIdentity self, long nanos) {
    told = ToldRole.read(runtime.home().directory(), told);
    if (!readFor.equals(Optional.of(self)) || nanos - readNanos >= FENCE_NANOS) {
      readFence(self);
      readNanos = nanos;
    }
    Optional<String> other =
        told.filter(read -> read.role() != self.role())
            .map(read -> "told " + read.role() + " at " + read.stamp());
    Optional<String> followed =
        fence.filter(any -> followsLaterEpoch(self)).map(held -> "follows " + held.epoch());
    Optional<ClusterState> state = runtime.current().known();
    return Stream.of(
            other,
            followed,
            state.flatMap(known -> otherRole(known, self)),
            state.flatMap(known -> otherEpoch(known, self)))
        .flatMap(Optional::stream)
        .reduce((one, another) -> one + ", " + another);
  }

  private void readFence(NodeIdentity self) {
    readFor = Optional.of(self);
    fence =
        self.seat().isPresent()
            ? Optional.empty()
            : agent.fence().filter(held -> held.swarm().equals(self.clusterId()));
    if (fence.filter(held -> held.epoch() <= self.epoch().count()).isPresent()) {
      settledEpoch = self.epoch().count();
    }
  }

  /** What the agent was told, at the last look. */
  Optional<ToldRole.Read> told() {
    return told;
  }

  /** Whether this is a worker that has not renewed in the epoch that its agent follows. */
  boolean followsLaterEpoch(NodeIdentity self) {
    return fence
        .filter(held -> held.epoch() > self.epoch().count() && held.epoch() != settledEpoch)
        .isPresent();
  }

  private static Optional<String> otherRole(ClusterState state, NodeIdentity self) {
    return state
        .nodes()
        .get(self.nodeId())
        .filter(seen -> differs(seen, self))
        .map(seen -> "seen " + seen.role() + " " + seen.bookkeeping().raftId());
  }

  private static boolean differs(Node seen, NodeIdentity self) {
    Optional<String> claimed = seen.bookkeeping().raftId();
    return seen.role() != self.role()
        || claimed.isPresent() && !claimed.equals(self.seat().map(RaftSeat::raftId));
  }

  /** Only for the manager that began the epoch: the others got their certificates in it. */
  private static Optional<String> otherEpoch(ClusterState state, NodeIdentity self) {
    long epoch = self.epoch().count();
    return state
        .nodes()
        .get(self.nodeId())
        .filter(seen -> self.seat().filter(RaftSeat::isAlone).isPresent())
        .filter(seen -> seen.bookkeeping().certifiedEpoch().orElse(1) < epoch)
        .map(seen -> "not certified in " + epoch);
  }
}
