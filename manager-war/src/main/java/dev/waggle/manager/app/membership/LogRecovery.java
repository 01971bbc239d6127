package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.manager.adapter.node.NodeHome;
import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.RaftStartException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The recovery of a manager whose log is damaged. The log is moved aside, and the node rejoins with
 * a fresh copy under a new raft id. Under the old id it would vote without the entries that it once
 * acknowledged.
 */
final class LogRecovery {
  private static final Logger LOG = System.getLogger(LogRecovery.class.getName());
  private static final int SAY_EVERY = 5;

  /** The leader, through whichever manager answers. */
  interface Leader {
    /** A new seat for this node; empty if nobody answers or grants it now. */
    Optional<RaftSeat> again(NodeIdentity self);

    /** Of the other managers those that do not answer at all. */
    default List<ManagerAddress> silent(NodeIdentity self) {
      return self.otherManagers();
    }
  }

  private final NodeHome home;
  private final Consumer<NodeIdentity> parts;
  private final Supplier<Leader> leader;
  private final Consumer<RuntimeException> shown;
  private final InstantSource clock;
  private final Runnable pause;
  private volatile boolean cancelled;

  /**
   * @param parts opens what an identity asks for, or nothing of it
   * @param leader as it is reached with the certificate on the disk
   * @param shown what keeps the node from being a manager, until it is open
   * @param pause before the leader is asked again
   */
  LogRecovery(
      NodeHome home,
      Consumer<NodeIdentity> parts,
      Supplier<Leader> leader,
      Consumer<RuntimeException> shown,
      InstantSource clock,
      Runnable pause) {
    this.home = home;
    this.parts = parts;
    this.leader = leader;
    this.shown = shown;
    this.clock = clock;
    this.pause = pause;
  }

  /**
   * Opens the node's parts, with a fresh copy of the log if the present one is damaged; each step
   * may be repeated after a kill.
   *
   * @return the identity that they are open with; one with a new seat is not settled yet, nor is it
   *     open where no manager answered in time: {@link LearnerPromotion} tries that again
   * @throws RaftStartException if this node is the only manager: there is no other copy
   */
  NodeIdentity open(NodeIdentity identity) {
    cancelled = false;
    try {
      parts.accept(identity);
      return identity;
    } catch (DamagedLogException damage) {
      requireOthers(identity, damage);
      shown.accept(damage);
      setAside();
      NodeIdentity next = identity.withSeat(newSeat(identity, damage)).withStage(Stage.SEATING);
      home.save(next);
      try {
        parts.accept(next);
      } catch (RaftStartException e) {
        shown.accept(e);
      }
      return next;
    }
  }

  private void requireOthers(NodeIdentity identity, DamagedLogException damage) {
    if (identity.seat().filter(RaftSeat::isAlone).isPresent()) {
      throw new RaftStartException(
          "%s, and this is the only manager: restore %s from a backup, or remove it to start over"
              .formatted(damage.getMessage(), home.directory()),
          damage);
    }
  }

  private void setAside() {
    String kept =
        home.setRaftAside(clock.instant()).map(Path::toString).orElse("(nothing was left to move)");
    LOG.log(
        Level.WARNING,
        "moved the Raft log to " + kept + "; requesting a copy from the other managers");
  }

  private RaftSeat newSeat(NodeIdentity identity, DamagedLogException damage) {
    Leader asks = leader.get();
    for (int asked = 1; ; asked++) {
      Optional<RaftSeat> seat = asks.again(identity);
      if (seat.isPresent()) {
        return seat.get();
      }
      if (asked % SAY_EVERY == 0) {
        shown.accept(
            new IllegalStateException(
                damage.getMessage()
                    + ", and no leader has readmitted this manager: "
                    + wayOut(identity, asks.silent(identity)),
                damage));
      }
      if (cancelled) {
        throw new IllegalStateException("the request for a new copy of the Raft log was cancelled");
      }
      pause.run();
    }
  }

  /**
   * Of two managers the other one has all that was acknowledged, and decides nothing without this
   * one. It may be made the only manager without a loss, by its operator: what this one has is no
   * vote any more.
   */
  private static String wayOut(NodeIdentity self, List<ManagerAddress> silent) {
    boolean two = self.seat().filter(seat -> seat.voters().size() == 2).isPresent();
    if (silent.isEmpty() && two) {
      return "the other manager is running, but one of two managers is no quorum. It has all"
          + " acknowledged writes: run \"docker swarm init --force-new-cluster\" there ("
          + addresses(self.otherManagers())
          + "), then \"docker node demote "
          + self.nodeId()
          + "\", and \"docker node promote\" once this node is a worker";
    }
    return silent.isEmpty()
        ? "wait until the other managers have a leader"
        : "start the other managers (no answer from " + addresses(silent) + ")";
  }

  private static String addresses(List<ManagerAddress> managers) {
    return managers.stream().map(ManagerAddress::addr).collect(Collectors.joining(", "));
  }

  /** Ends the asking at its next pause. */
  void cancel() {
    cancelled = true;
  }
}
