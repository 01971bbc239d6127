package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.manager.core.state.ClusterState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Brings a manager that has its certificate among the voters: it takes part in the log as a learner
 * until it holds the state, then asks for its seat. One attempt at a time on the lifecycle's
 * thread, so that a leave or another role comes in between; until it votes, or is to be no manager
 * any more.
 */
final class LearnerPromotion {
  private static final long PAUSE_MILLIS = 300;

  /** While the open log is being filled: such a look asks nobody and writes nothing. */
  private static final long POLL_MILLIS = 25;

  private final NodeRuntime runtime;
  private final LogRecovery recovery;
  private final SeatClient seats;
  private final ScheduledExecutorService thread;

  /**
   * @param thread the lifecycle's
   */
  LearnerPromotion(
      NodeRuntime runtime,
      LogRecovery recovery,
      SeatClient seats,
      ScheduledExecutorService thread) {
    this.runtime = runtime;
    this.recovery = recovery;
    this.seats = seats;
    this.thread = thread;
  }

  static boolean isNeeded(NodeIdentity identity) {
    return identity.seat().isPresent()
        && (identity.stage() == Stage.ISSUED || identity.stage() == Stage.SEATING);
  }

  /** Begins, on the lifecycle's thread; completes when nothing is left to do. */
  CompletableFuture<Void> begin() {
    CompletableFuture<Void> done = new CompletableFuture<>();
    attempt(done);
    return done;
  }

  private void attempt(CompletableFuture<Void> done) {
    Optional<NodeIdentity> identity = runtime.home().identity().filter(LearnerPromotion::isNeeded);
    if (identity.isEmpty()) {
      done.complete(null);
      return;
    }
    long pause = PAUSE_MILLIS;
    try {
      boolean open = runtime.current().isManager();
      NodeIdentity opened = open ? identity.get() : recovery.open(identity.get());
      if (runtime.current().known().flatMap(ClusterState::cluster).isEmpty()) {
        pause = runtime.current().isManager() ? POLL_MILLIS : PAUSE_MILLIS;
      } else if (isSeated(opened)) {
        done.complete(null);
        return;
      }
    } catch (RuntimeException e) {
      runtime.status().failed(e);
    }
    thread.schedule(() -> attempt(done), pause, TimeUnit.MILLISECONDS);
  }

  private boolean isSeated(NodeIdentity identity) {
    NodeIdentity seated = identity.withSeat(withSelf(identity));
    runtime.replaced(seated);
    runtime.done(Step.VOTERS_KEPT);
    if (!seats.take(seated)) {
      return false;
    }
    runtime.done(Step.SEAT_TAKEN);
    runtime.settled(seated);
    return true;
  }

  /** The voters with this one: on the disk before the leader is asked. */
  private static RaftSeat withSelf(NodeIdentity identity) {
    RaftSeat seat = identity.seat().orElseThrow();
    RaftSeat.Voter self = new RaftSeat.Voter(seat.raftId(), identity.listeners().raft());
    return seat.withVoters(
        Stream.concat(
                seat.voters().stream().filter(voter -> !voter.raftId().equals(seat.raftId())),
                Stream.of(self))
            .toList());
  }
}
