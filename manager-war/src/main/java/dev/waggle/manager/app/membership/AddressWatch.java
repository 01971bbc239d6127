package dev.waggle.manager.app.membership;

import dev.waggle.dispatch.AddressChange;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.dispatch.NodeIdentity.Listeners;
import dev.waggle.dispatch.NodeIdentity.Stage;
import dev.waggle.dispatch.RaftSeat;
import dev.waggle.manager.adapter.node.Addressing;
import dev.waggle.manager.core.cluster.Admission;
import dev.waggle.model.object.Node;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The watch that keeps this node's advertised address current when its machine's addresses change
 * (a new lease, another network). One of several managers moves only after the leader has reached
 * it at the new address and all know it: after a power cut no machine may have its address yet, and
 * the managers would never find each other. A manager stays the same Raft member. Confined to the
 * lifecycle's thread.
 */
final class AddressWatch {
  private static final Logger LOG = System.getLogger(AddressWatch.class.getName());

  /** Looks between two attempts to tell the leader what it did not take. */
  private static final int REST = 6;

  private final NodeRuntime runtime;
  private final Function<NodeIdentity, Listeners> now;
  private final Predicate<Listeners> gone;
  private final Admission here;
  private final Others others;
  private Optional<Listeners> seen = Optional.empty();
  private int rest;

  /** The leader, through whichever manager answers. */
  interface Others {
    /** Whether it reaches this node there, and has written that down. */
    boolean moved(NodeIdentity self, AddressChange doors);
  }

  /**
   * @param now the doors that a node should have on this machine as it is now
   * @param gone whether others are told what this machine does not have
   * @param here asked if this node leads, else {@code others}
   */
  AddressWatch(
      NodeRuntime runtime,
      Function<NodeIdentity, Listeners> now,
      Predicate<Listeners> gone,
      Admission here,
      Others others) {
    this.runtime = runtime;
    this.now = now;
    this.gone = gone;
    this.here = here;
    this.others = others;
  }

  /**
   * The node as it is to be opened: where it was, whatever the machine has. Once the machine has an
   * address that an older version wrote down, it is known to be its own.
   */
  NodeIdentity asBefore(NodeIdentity self) {
    warn(self);
    Listeners doors = now.apply(self);
    if (self.stage() != Stage.MEMBER
        || !isSamePlace(doors, self.listeners())
        || doors.equals(self.listeners())) {
      return self;
    }
    NodeIdentity known = self.withListeners(doors);
    runtime.home().save(known);
    return known;
  }

  private static boolean isSamePlace(Listeners a, Listeners b) {
    return a.listen().equals(b.listen())
        && a.advertise().equals(b.advertise())
        && a.raft().equals(b.raft());
  }

  /**
   * Looks at the machine, and tells the leader where this manager is if that is news.
   *
   * @return what the node is to be opened as now, which is on the disk; empty if nothing changes.
   *     Nothing does before two looks in a row found the same
   */
  Optional<NodeIdentity> look(NodeIdentity self) {
    Optional<Listeners> found =
        Optional.of(now.apply(self))
            .filter(doors -> self.stage() == Stage.MEMBER && !isSamePlace(doors, self.listeners()));
    Optional<Listeners> lasting = found.filter(doors -> found.equals(seen));
    seen = found;
    Optional<NodeIdentity> next =
        lasting.filter(doors -> isFree(self) || tell(doors)).map(doors -> follow(self, doors));
    if (lasting.isEmpty()) {
      tellWhatIsOpen();
    }
    warn(next.orElse(self));
    return next;
  }

  /** Whether no other manager has to find this node. */
  private static boolean isFree(NodeIdentity self) {
    boolean only = self.otherManagers().isEmpty();
    return self.seat().filter(seat -> !only || !seat.isAlone()).isEmpty();
  }

  private NodeIdentity follow(NodeIdentity self, Listeners doors) {
    LOG.log(
        Level.INFO,
        "this node's advertise address changed to "
            + doors.advertise()
            + " from "
            + self.listeners().advertise());
    NodeIdentity moved = moved(self, doors);
    runtime.home().save(moved);
    seen = Optional.empty();
    return moved;
  }

  private void warn(NodeIdentity self) {
    boolean missed = self.seat().isPresent() && gone.test(self.listeners());
    runtime.status().warn(missed ? List.of(warning(self.listeners())) : List.of());
  }

  private static String warning(Listeners doors) {
    String host = Addressing.host(doors.advertise());
    return "WARNING: This node advertises "
        + host
        + ", an address that this machine does not have. If other nodes cannot reach it there and"
        + " the address does not come back, run \"docker swarm init --force-new-cluster"
        + " --advertise-addr ADDRESS\" on the only manager, or on one manager of a swarm that"
        + " has lost quorum. In all other cases, leave the swarm and join it again.";
  }

  private static NodeIdentity moved(NodeIdentity self, Listeners doors) {
    List<ManagerAddress> managers =
        self.managers().stream()
            .map(
                manager ->
                    manager.nodeId().equals(self.nodeId())
                        ? new ManagerAddress(self.nodeId(), doors.advertise())
                        : manager)
            .toList();
    NodeIdentity next = self.withListeners(doors).withManagers(managers);
    return self.seat().map(seat -> next.withSeat(moved(seat, doors))).orElse(next);
  }

  private static RaftSeat moved(RaftSeat seat, Listeners doors) {
    return seat.withVoters(
        seat.voters().stream()
            .map(
                voter ->
                    voter.raftId().equals(seat.raftId())
                        ? new RaftSeat.Voter(seat.raftId(), doors.raft())
                        : voter)
            .toList());
  }

  private void tellWhatIsOpen() {
    Optional<NodeIdentity> self =
        runtime.identity().filter(identity -> identity.stage() == Stage.MEMBER);
    if (self.filter(open -> isNews(open) && !gone.test(open.listeners())).isEmpty()) {
      rest = 0;
    } else {
      tell(self.get().listeners());
    }
  }

  private boolean tell(Listeners doors) {
    if (rest > 0) {
      rest--;
      return false;
    }
    boolean told = runtime.identity().filter(self -> told(self, doors)).isPresent();
    rest = told ? 0 : REST;
    return told;
  }

  private boolean isNews(NodeIdentity self) {
    return runtime
        .current()
        .known()
        .filter(state -> runtime.current().leaderNode().isPresent())
        .flatMap(state -> state.nodes().get(self.nodeId()))
        .map(Node::bookkeeping)
        .filter(kept -> kept.raftId().equals(self.seat().map(RaftSeat::raftId)))
        .filter(
            kept ->
                !kept.clusterAddr().equals(Optional.of(self.listeners().advertise()))
                    || !kept.raftAddr().equals(Optional.of(self.listeners().raft())))
        .isPresent();
  }

  private boolean told(NodeIdentity self, Listeners where) {
    AddressChange doors = new AddressChange(where.advertise(), where.raft());
    try {
      if (!runtime.current().thisNodeLeads()) {
        return others.moved(self, doors);
      }
      if (!isSamePlace(where, self.listeners()) && !gone.test(self.listeners())) {
        return false; // nobody could say whether it is reached there, and here it is
      }
      here.moved(self.nodeId(), doors);
      return true;
    } catch (RuntimeException e) {
      LOG.log(
          Level.WARNING, "cannot report the new address to the managers yet: " + e.getMessage());
      return false;
    }
  }
}
