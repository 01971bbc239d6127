package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Failed;
import dev.waggle.manager.core.membership.lifecycle.LocalStatus.Notice;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AddressCheck;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.MachineAddresses;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ReportAddresses;
import dev.waggle.model.object.Node;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Listeners;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Keeps the advertised address current when the machine's addresses change. A manager with peers
 * switches only after the leader has reached and stored its new address. Otherwise all managers
 * could switch after a power cut, before their addresses are up, and lose each other.
 */
final class AddressWatch implements Flows.Watch {
  private static final Duration PERIOD = Duration.ofSeconds(5);
  private static final Duration AFTER_REFUSAL = Duration.ofSeconds(30);
  private static final String ADDRESS_MISSING =
      "WARNING: This node advertises %s, an address that this machine does not have. If other nodes"
          + " cannot reach it there and the address does not come back, run \"docker swarm init"
          + " --force-new-cluster --advertise-addr ADDRESS\" on the only manager, or on one manager"
          + " of a swarm that has lost quorum. In all other cases, leave the swarm and join it again.";
  private static final String UNREADABLE =
      "WARNING: This node cannot check or store its advertise address, and is retrying: ";

  private final LocalNode node;
  private Optional<Listeners> candidate = Optional.empty();
  private long reportAgainNanos;

  AddressWatch(LocalNode node) {
    this.node = node;
  }

  /**
   * A node always starts with its stored addresses, even if the machine's have changed. This step
   * only marks the address as one of this machine's, which older versions did not store.
   */
  static Flow atStart(LocalNode node) {
    NodeIdentity self = node.self();
    return flow()
        .ask(
            new MachineAddresses(self),
            machine ->
                self.stage() == Stage.MEMBER
                        && hasSameAddresses(machine.detected(), self.listeners())
                        && !machine.detected().equals(self.listeners())
                    ? warn(self, machine).run(new Save(self.withListeners(machine.detected())))
                    : warn(self, machine));
  }

  @Override
  public Duration period() {
    return PERIOD;
  }

  @Override
  public Flow poll() {
    if (!maySwitch()) {
      return flow();
    }
    Listeners before = node.self().listeners();
    return flow()
        .ask(new MachineAddresses(node.self()), machine -> maySwitch() ? compare(machine) : flow())
        .onFailure(
            failure -> flow().show(Notice.ADDRESS, Optional.of(UNREADABLE + failure.getMessage())))
        .then(() ->
            hasSameAddresses(before, node.self().listeners()) ? flow() : NodeStart.restart(node));
  }

  private boolean maySwitch() {
    return node.facts().identity().filter(self -> self.stage() == Stage.MEMBER).isPresent()
        && !node.facts().isLocked();
  }

  /** Switches addresses only after two consecutive polls agree. */
  private Flow compare(AddressCheck machine) {
    NodeIdentity self = node.self();
    Listeners detected = machine.detected();
    boolean differs = !hasSameAddresses(detected, self.listeners());
    boolean isStable = differs && candidate.equals(Optional.of(detected));
    candidate = differs ? Optional.of(detected) : Optional.empty();
    Flow warned = warn(self, machine);
    if (!isStable) {
      if (differsFromState(self) && !machine.isAddressMissing()) {
        return warned.then(() -> report(self.listeners(), Flow::flow));
      }
      reportAgainNanos = 0;
      return warned;
    }
    if (hasNoRaftPeers(self)) {
      return switchTo(detected);
    }
    // The leader keeps an old address that still works, since no node could verify its new one.
    return node.facts().leads() && !machine.isAddressMissing()
        ? warned
        : warned.then(() -> report(detected, () -> maySwitch() ? switchTo(detected) : flow()));
  }

  private static Flow warn(NodeIdentity self, AddressCheck machine) {
    if (self.raftMember().isEmpty() || !machine.isAddressMissing()) {
      return flow().show(Notice.ADDRESS, Optional.empty());
    }
    String host = LocalStatus.host(self.listeners().advertise());
    return flow().show(Notice.ADDRESS, Optional.of(ADDRESS_MISSING.formatted(host)));
  }

  private static boolean hasSameAddresses(Listeners a, Listeners b) {
    return a.listen().equals(b.listen())
        && a.advertise().equals(b.advertise())
        && a.raft().equals(b.raft());
  }

  private static boolean hasNoRaftPeers(NodeIdentity self) {
    return self.raftMember()
        .map(member -> member.isAlone() && self.otherManagers().isEmpty())
        .orElse(true);
  }

  /** Whether the state has this manager at other addresses than those that it listens on. */
  private boolean differsFromState(NodeIdentity self) {
    Optional<Node.Bookkeeping> stored =
        node.facts()
            .appliedState()
            .flatMap(state -> state.nodes().get(self.nodeId()))
            .map(Node::bookkeeping);
    return stored.isPresent()
        && node.facts().hasLeader()
        && stored.get().raftId().equals(self.raftMember().map(RaftMembership::raftId))
        && !(stored.get().clusterAddr().equals(Optional.of(self.listeners().advertise()))
            && stored.get().raftAddr().equals(Optional.of(self.listeners().raft())));
  }

  private Flow report(Listeners addresses, Supplier<Flow> onStored) {
    if (node.state() instanceof Failed || !node.isPast(reportAgainNanos)) {
      return flow();
    }
    return flow()
        .ask(
            new ReportAddresses(node.self(), addresses),
            accepted -> {
              reportAgainNanos = accepted ? 0 : node.deadlineIn(AFTER_REFUSAL);
              return accepted ? onStored.get() : flow();
            });
  }

  private Flow switchTo(Listeners to) {
    NodeIdentity self = node.self();
    candidate = Optional.empty();
    return flow()
        .log(
            Level.INFO,
            "this node's advertise address changed to %s from %s"
                .formatted(to.advertise(), self.listeners().advertise()))
        .run(new Save(ManagerList.withOwnAddresses(self.withListeners(to))));
  }
}
