package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.manager.core.cluster.LeaveRule;
import dev.waggle.manager.core.cluster.LeaveRule.Managers;
import dev.waggle.manager.core.cluster.LeaveRule.Standing;
import dev.waggle.manager.core.cluster.LocalSwarm;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * {@code swarm leave}: a manager leaves the Raft voters if the others keep quorum, then the node
 * deletes all state of its membership. The agent sees that and removes this node's tasks.
 */
final class SwarmLeave {
  private static final Logger LOG = System.getLogger(SwarmLeave.class.getName());
  private static final int SEAT_TRIES = 5;
  private static final Duration SEAT_PAUSE = Duration.ofMillis(300);
  private static final Duration SEAT_PATIENCE = Duration.ofSeconds(20);

  private final NodeRuntime runtime;
  private final SeatClient seats;
  private final LeaderAdmission admission;

  SwarmLeave(NodeRuntime runtime, SeatClient seats, LeaderAdmission admission) {
    this.runtime = runtime;
    this.seats = seats;
    this.admission = admission;
  }

  /**
   * @throws RejectedException 503 in Docker's words when the node is in no swarm, or is a manager
   *     and does not force it
   */
  void requireAllowed(boolean force) {
    LeaveRule.refusal(standing(), force)
        .ifPresent(
            words -> {
              throw new RejectedException(Rejection.unavailable(words));
            });
  }

  private Standing standing() {
    LocalSwarm local = runtime.local();
    if (local.state() == LocalSwarm.State.INACTIVE) {
      return new LeaveRule.Outside();
    }
    if (local.state() == LocalSwarm.State.LOCKED) {
      return new LeaveRule.Locked();
    }
    // That of a manager whose part cannot be opened is on the disk only, with all that it holds.
    Optional<NodeIdentity> identity = runtime.identity().or(runtime.home()::identity);
    if (identity.isEmpty() || identity.get().seat().isEmpty()) {
      return new LeaveRule.Worker();
    }
    Optional<Managers> others =
        runtime
            .current()
            .known()
            .filter(state -> runtime.current().leaderNode().isPresent())
            .map(this::managers);
    return new LeaveRule.Manager(local.controlAvailable(), others);
  }

  private Managers managers(ClusterState state) {
    List<NodeId> all =
        state.nodes().stream()
            .filter(node -> node.bookkeeping().raftId().isPresent())
            .map(Node::id)
            .toList();
    int reachable = (int) all.stream().filter(runtime.current()::isReachable).count();
    return new Managers(reachable, all.size() - reachable, true);
  }

  /** Leaves; each step may be repeated after a kill. */
  void leave() {
    Optional<NodeIdentity> identity = runtime.home().identity();
    if (identity.isPresent()) {
      NodeIdentity self = identity.get();
      runtime.home().save(self.withStage(Stage.LEAVING));
      runtime.done(Step.LEAVING_KEPT);
      if (self.seat().isPresent() && runtime.current().isManager()) {
        giveUpSeat(self);
        runtime.done(Step.SEAT_LEFT);
      }
    }
    finish();
  }

  /**
   * A voter that is gone counts against the others' quorum, so one failure is not the end, and an
   * election is waited for. Without a quorum there is nothing to wait for.
   */
  private void giveUpSeat(NodeIdentity self) {
    long deadline = System.nanoTime() + SEAT_PATIENCE.toNanos();
    boolean hadQuorum = false;
    int tries = 0;
    while (!isAlone()) {
      boolean led = runtime.current().leaderNode().isPresent();
      boolean electing = !led && reachesQuorum();
      hadQuorum |= led || electing;
      tries += electing ? 0 : 1;
      Optional<String> failure = whyStillSeated(self);
      if (failure.isEmpty()) {
        return;
      }
      if (!hadQuorum
          || tries == SEAT_TRIES
          || System.nanoTime() - deadline > 0
          || Thread.currentThread().isInterrupted()) {
        LOG.log(
            Level.INFO,
            "left the swarm, but could not remove this manager from the Raft members: "
                + failure.get());
        return;
      }
      LockSupport.parkNanos(SEAT_PAUSE.toNanos() * Math.max(1, tries));
    }
  }

  private Optional<String> whyStillSeated(NodeIdentity self) {
    try {
      if (runtime.current().thisNodeLeads()) {
        admission.leaveSeat(self.nodeId());
        return Optional.empty();
      }
      return seats.leave(self) ? Optional.empty() : Optional.of("no leader has agreed");
    } catch (RuntimeException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  private boolean reachesQuorum() {
    return runtime.current().group().filter(group -> group.status().reachesQuorum()).isPresent();
  }

  private boolean isAlone() {
    return runtime
        .current()
        .group()
        .filter(group -> group.status().voters().size() == 1)
        .isPresent();
  }

  /**
   * Ends a leave that a kill interrupted: as if it were asked for now, for a seat that was not
   * given up would count against the others. Where the log cannot be opened, the node only goes.
   */
  void resume(NodeIdentity self) {
    if (self.seat().isPresent()) {
      try {
        runtime.open(self);
      } catch (RuntimeException e) {
        LOG.log(Level.INFO, "leaving the swarm without opening the Raft log: " + e.getMessage());
      }
    }
    leave();
  }

  private void finish() {
    runtime.closeParts();
    runtime.done(Step.CLOSED);
    runtime.home().wipe();
    runtime.done(Step.WIPED);
    runtime.status().forgetError();
  }
}
