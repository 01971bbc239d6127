package dev.waggle.manager.app.backup;

import dev.waggle.dispatch.Brief;
import dev.waggle.dispatch.Followed;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.ManagerLife;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.manager.adapter.node.HostAndPort;
import dev.waggle.manager.adapter.node.NodeHome;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.adapter.security.RestoreClient;
import dev.waggle.manager.adapter.security.RestoreClient.Answered;
import dev.waggle.manager.core.backup.Outlived;
import dev.waggle.manager.core.backup.RefusedCalls;
import dev.waggle.manager.core.cluster.EpochRule;
import dev.waggle.manager.core.cluster.LocalSwarm;
import dev.waggle.manager.core.cluster.Rehearsals;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.api.RejoinRequest;
import dev.waggle.node.RefusedRestores;
import dev.waggle.node.RestoredManager;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Any node's side of a restore. It tells whom it follows, and lets its agent try a restored manager
 * only if its own swarm is lost:
 *
 * <ul>
 *   <li>its swarm has a leader, or had one after the restore: it refuses that restore for good
 *   <li>one of its managers is locked, or waits for a quorum: it waits for the next call
 * </ul>
 *
 * The operator can overrule all but a leader.
 */
public final class Rejoin implements AutoCloseable {
  private static final Logger LOG = System.getLogger(Rejoin.class.getName());

  private final NodeHome home;
  private final RejoinFiles files;
  private final Owner owner;
  private final Rounds checks = new Rounds();

  /** The owner of this node's identity and key. */
  public interface Owner {
    ReloadableTls tls();

    /** Returns false, and changes nothing, if the identity is no longer {@code expected}. */
    boolean replace(NodeIdentity expected, NodeIdentity next);
  }

  public Rejoin(NodeHome home, Owner owner) {
    this.home = home;
    this.files = new RejoinFiles(home.directory());
    this.owner = owner;
  }

  Followed followed() {
    NodeIdentity self = self();
    Optional<RestoredManager> called = files.called(self.nodeId());
    List<ManagerAddress> managers =
        Stream.concat(files.managers(self).stream(), called.map(RestoredManager::manager).stream())
            .distinct()
            .toList();
    // The next restore takes a higher number, so no refusal applies to it.
    long highest =
        files.refused(self.nodeId()).refusals().stream()
            .map(RefusedRestores.Refusal::epoch)
            .reduce(called.map(RestoredManager::epoch).orElseGet(files::heldEpoch), Math::max);
    return new Followed(highest, managers, look(self, managers, Long.MAX_VALUE).led());
  }

  /** A restored manager calls. */
  void follow(Followed.Call call) {
    NodeIdentity self = self();
    RestoredManager restored = restoredAt(self, call.addr(), false);
    files.refused(self.nodeId()).of(restored.epoch()).ifPresent(RejoinFiles::refuseAgain);
    if (files
        .called(self.nodeId())
        .filter(known -> known.asked() && known.epoch() == restored.epoch())
        .isPresent()) {
      return;
    }
    Outlived outlived = files.outlived(self.nodeId(), call);
    if (outlived == Outlived.YES) {
      refuse(restored);
      throw conflict(
          "this node's swarm still had a leader after this restore, so it has newer data. If that swarm is lost now, restore again, or run on this node: waggle rejoin "
              + call.addr());
    }
    requireLost(self, restored);
    if (outlived == Outlived.UNSURE) {
      files.forgetCall(self.nodeId(), restored.epoch());
      throw new RejectedException(
          Rejection.unavailable(
              "this node's clock may be behind, so it cannot tell whether its swarm is newer. Set the clock, or run on it: waggle rejoin "
                  + call.addr()));
    }
    files.accept(self, restored);
  }

  /** {@code waggle rejoin}. */
  void rejoin(RejoinRequest request) {
    NodeIdentity self = self();
    if (request.back()) {
      goBack(self, request.addr());
    } else {
      RestoredManager restored = restoredAt(self, request.addr(), true);
      requireLost(self, restored);
      files.accept(self, restored);
    }
  }

  private RestoredManager restoredAt(NodeIdentity self, String address, boolean asked) {
    Answered answered = managerAt(address);
    long epoch = answered.life().count();
    if (epoch <= files.heldEpoch()) {
      throw conflict(
          "manager "
              + address
              + " is not of a later restore than the swarm that this node follows"
              + (asked && epoch < files.heldEpoch() ? ". To go back to it, add --back" : ""));
    }
    return new RestoredManager(
        RestoredManager.FORMAT, self.nodeId(), epoch, answered.manager(), asked);
  }

  private void requireLost(NodeIdentity self, RestoredManager restored) {
    Sighting own = look(self, files.managers(self), restored.epoch());
    if (own.led().isPresent()) {
      refuse(restored);
      throw conflict(
          "this node's swarm is running: its manager "
              + own.led().get()
              + " has a leader. Stop the managers of one of the two swarms");
    }
    if (own.alive().isPresent() && !restored.asked()) {
      files.forgetCall(self.nodeId(), restored.epoch());
      throw new RejectedException(
          Rejection.unavailable(
              "this node's swarm is not lost: "
                  + own.alive().get()
                  + ". Stop that manager to give up its data"));
    }
  }

  private void refuse(RestoredManager restored) {
    files.refuse(restored.node(), restored.epoch(), restored.manager().addr(), Optional.empty());
  }

  private Sighting look(NodeIdentity self, List<ManagerAddress> managers, long belowEpoch) {
    long held = files.heldEpoch();
    RefusedRestores refused = files.refused(self.nodeId());
    return Sighting.of(
        new RestoreClient(owner.tls()),
        managers,
        epoch -> epoch >= held && epoch < belowEpoch && refused.of(epoch).isEmpty());
  }

  /** The agent lowers its fence, and then the identity takes the earlier epoch. */
  private void goBack(NodeIdentity self, String address) {
    Answered earlier = managerAt(address);
    ManagerLife life = earlier.life();
    long wrong = Math.max(files.heldEpoch(), self.epoch().count());
    if (life.count() >= wrong) {
      throw conflict(
          "manager " + address + " is not of an earlier swarm than the one that this node follows");
    }
    if (life.removed()) {
      throw conflict(EpochRule.REMOVED);
    }
    if (!life.led().orElse(true)) { // an older version does not tell
      throw conflict(
          "manager "
              + address
              + " has no leader: nothing was changed. Stop the restored manager, restart the original managers, and try again when they have one");
    }
    if (self.seat().isPresent() && !self.epoch().equals(life.epoch())) {
      throw conflict("this node is a manager of the restored swarm: demote it there first");
    }
    RestoreClient client = new RestoreClient(owner.tls());
    if (!answer(address, client::isListed)) {
      throw conflict(
          "the original swarm does not list this node's key, which the restored swarm has replaced. Run \"docker swarm leave --force\", and join again");
    }
    String from =
        files
            .refused(self.nodeId())
            .of(wrong)
            .map(RefusedRestores.Refusal::addr)
            .or(() -> files.managers(self).stream().map(ManagerAddress::addr).findFirst())
            .orElse("");
    files.refuse(
        self.nodeId(),
        wrong,
        from,
        Optional.of(new RefusedRestores.WayBack(life.count(), earlier.manager())));
    // While its agent follows the restore, the node would renew its way into that epoch again.
    files.awaitEpochBelow(wrong);
    NodeIdentity next = self.withEpoch(life.epoch()).withManagers(List.of(earlier.manager()));
    if (self.seat().isEmpty() && !owner.replace(self, next)) {
      throw conflict("this node's membership has just changed: run the command again");
    }
  }

  private Answered managerAt(String address) {
    return answer(address, new RestoreClient(owner.tls())::manager);
  }

  private static <V> V answer(String address, Queries.Query<String, V> query) {
    if (HostAndPort.parse(address).filter(HostAndPort::isWellFormed).isEmpty()) {
      throw new RejectedException(
          Rejection.badParameter("expected HOST:PORT, got " + Brief.text(address)));
    }
    Queries.Result<V> result = Queries.ofAll(List.of(address), query).values().iterator().next();
    return result
        .answer()
        .orElseThrow(
            () ->
                new RejectedException(
                    Rejection.unavailable(
                        "no manager of this node's swarm answers at "
                            + address
                            + " ("
                            + result.problem().orElse("")
                            + "): check the address and the firewall")));
  }

  /**
   * Checks an accepted call again: it may have met an election or a restart, and the caller may
   * never call again. Does not block.
   */
  void poll() {
    Optional<NodeIdentity> self = home.identity();
    self.filter(any -> !home.isLocked())
        .flatMap(node -> files.called(node.nodeId()))
        .ifPresent(called -> checks.startIfIdle(() -> check(self.get(), called)));
  }

  private void check(NodeIdentity self, RestoredManager called) {
    try {
      requireLost(self, called);
    } catch (RejectedException e) {
      LOG.log(
          Level.INFO,
          "not following the restore at " + called.manager().addr() + ": " + e.getMessage());
    }
  }

  /** For {@code docker info}. */
  Optional<String> warning() {
    return home.identity()
        .flatMap(
            self ->
                self.rehearsal()
                    ? Optional.of("WARNING: " + Rehearsals.NOTICE)
                    : files
                        .refused(self.nodeId())
                        .remark(Instant.now())
                        .map(said -> RefusedCalls.warning("This node", said)));
  }

  private NodeIdentity self() {
    if (home.isLocked()) {
      throw new RejectedException(Rejection.unavailable(LocalSwarm.IS_LOCKED));
    }
    return home.identity()
        .orElseThrow(
            () -> new RejectedException(Rejection.unavailable("This node is not part of a swarm")));
  }

  private static RejectedException conflict(String why) {
    return new RejectedException(Rejection.conflict(why));
  }

  @Override
  public void close() {
    checks.close();
  }
}
