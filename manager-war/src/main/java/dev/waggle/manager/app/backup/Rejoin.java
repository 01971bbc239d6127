package dev.waggle.manager.app.backup;

import static dev.waggle.manager.core.state.decision.RejectedException.conflict;

import dev.waggle.manager.adapter.node.DataDirectory;
import dev.waggle.manager.adapter.node.LockedGreeting;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.adapter.security.RestoreClient;
import dev.waggle.manager.adapter.security.RestoreClient.ManagerEpoch;
import dev.waggle.manager.core.membership.backup.LeaderAfterRestore;
import dev.waggle.manager.core.membership.backup.OldSwarmSigns;
import dev.waggle.manager.core.membership.backup.RefusedCalls;
import dev.waggle.manager.core.membership.cluster.EpochRule;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.Rehearsals;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.api.RejoinRequest;
import dev.waggle.model.net.HostAndPort;
import dev.waggle.protocol.EpochStatus;
import dev.waggle.protocol.Followed;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RefusedRestores;
import dev.waggle.protocol.RefusedRestores.WayBack;
import dev.waggle.protocol.ReportLimits;
import dev.waggle.protocol.RestoredManager;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Moves this node to a swarm that was restored from a backup, or back to the original. The restored
 * swarm has a higher epoch. This class queries managers; {@link RejoinRule} decides.
 */
public final class Rejoin implements AutoCloseable {
  private static final Logger LOG = System.getLogger(Rejoin.class.getName());
  private static final Duration GREETING_TIMEOUT = Duration.ofSeconds(1);

  private final DataDirectory dataDirectory;
  private final RejoinFiles files;
  private final Owner owner;
  private final Rounds checks = new Rounds();

  /** The owner of this node's identity and key. */
  public interface Owner {
    ReloadableTls tls();

    /** Refuses, and changes nothing, if the identity is no longer {@code expected}. */
    void replace(NodeIdentity expected, NodeIdentity next);
  }

  public Rejoin(DataDirectory dataDirectory, Owner owner) {
    this.dataDirectory = dataDirectory;
    this.files = new RejoinFiles(dataDirectory.directory());
    this.owner = owner;
  }

  Followed followed() {
    NodeIdentity self = self();
    Optional<RestoredManager> pending = files.pendingRestore(self.nodeId());
    List<ManagerAddress> managers =
        Stream.concat(files.managers(self).stream(), pending.map(RestoredManager::manager).stream())
            .distinct()
            .toList();
    long highest = files.rule(self.nodeId()).highestEpoch();
    return new Followed(
        highest, managers, pollManagers(self, managers, Long.MAX_VALUE).managerWithLeader());
  }

  /** Handles a restored manager's call to rejoin. */
  void follow(Followed.Call call) {
    NodeIdentity self = self();
    RestoredManager restored = restoredAt(self, call.addr(), false);
    decideRejoin(self, restored, files.outlived(self.nodeId(), call));
  }

  /** Handles the command {@code waggle rejoin}. */
  void rejoin(RejoinRequest request) {
    NodeIdentity self = self();
    if (request.back()) {
      goBack(self, request.addr());
    } else {
      decideRejoin(self, restoredAt(self, request.addr(), true), LeaderAfterRestore.NO);
    }
  }

  private RestoredManager restoredAt(NodeIdentity self, String address, boolean byOperator) {
    ManagerEpoch reply = managerAt(address);
    long epoch = reply.status().count();
    return new RestoredManager(
        RestoredManager.FORMAT, self.nodeId(), epoch, reply.manager(), byOperator);
  }

  private void decideRejoin(
      NodeIdentity self, RestoredManager restored, LeaderAfterRestore outlived) {
    if (!files.decideLocally(restored, outlived)) {
      OldSwarmSigns oldSwarm = pollManagers(self, files.managers(self), restored.epoch());
      files.apply(self.nodeId(), rule -> rule.decide(restored, outlived, oldSwarm, Instant.now()));
    }
  }

  /** Asks the managers in parallel whether the old swarm still runs. */
  private OldSwarmSigns pollManagers(
      NodeIdentity self, List<ManagerAddress> managers, long belowEpoch) {
    LongPredicate epochFilter = files.rule(self.nodeId()).ownEpochsBelow(belowEpoch);
    RestoreClient client = new RestoreClient(owner.tls());
    return OldSwarmSigns.ofAll(
        Queries.answers(managers, manager -> queryManager(client, manager, epochFilter)).toList());
  }

  private static OldSwarmSigns queryManager(
      RestoreClient client, ManagerAddress manager, LongPredicate epochFilter)
      throws InterruptedException {
    String addr = manager.addr();
    try {
      return OldSwarmSigns.ofAnswer(addr, client.manager(addr).status(), epochFilter);
    } catch (IOException _) {
      return LockedGreeting.read(manager.nodeId(), addr, GREETING_TIMEOUT)
          .map(greeting -> OldSwarmSigns.ofLocked(addr, greeting.epoch(), epochFilter))
          .orElse(OldSwarmSigns.NONE);
    }
  }

  /** Returns to the original swarm: lowers the agent's stored epoch, then the identity's. */
  private void goBack(NodeIdentity self, String address) {
    ManagerEpoch original = managerAt(address);
    EpochStatus status = original.status();
    long restoredEpoch = Math.max(files.agentEpoch(), self.epoch().count());
    if (status.count() >= restoredEpoch) {
      throw conflict(
          "manager " + address + " is not of an earlier swarm than the one that this node follows");
    }
    if (status.removed()) {
      throw conflict(EpochRule.REMOVED);
    }
    if (!status.knowsLeader().orElse(true)) { // older versions do not report it
      throw conflict(
          "manager "
              + address
              + " has no leader: nothing was changed. Stop the restored manager, restart the original managers, and try again when they have one");
    }
    if (self.raftMember().isPresent() && !self.epoch().equals(status.epoch())) {
      throw conflict("this node is a manager of the restored swarm: demote it there first");
    }
    RestoreClient client = new RestoreClient(owner.tls());
    if (!queryOrThrow(address, client::isListed)) {
      throw conflict(
          "the original swarm does not list this node's key, which the restored swarm has replaced. Run \"docker swarm leave --force\", and join again");
    }
    String from =
        files
            .refusedRestores(self.nodeId())
            .of(restoredEpoch)
            .map(RefusedRestores.Refusal::addr)
            .or(() -> files.managers(self).stream().map(ManagerAddress::addr).findFirst())
            .orElse("");
    WayBack back = new WayBack(status.count(), original.manager());
    files.apply(
        self.nodeId(), rule -> rule.refuse(restoredEpoch, from, Optional.of(back), Instant.now()));
    // While the agent follows the restored swarm, a renewal would raise the epoch again.
    files.awaitEpochBelow(restoredEpoch);
    NodeIdentity next = self.withEpoch(status.epoch()).withManagers(List.of(original.manager()));
    if (self.raftMember().isEmpty()) {
      owner.replace(self, next);
    }
  }

  private ManagerEpoch managerAt(String address) {
    return queryOrThrow(address, new RestoreClient(owner.tls())::manager);
  }

  private static <V> V queryOrThrow(String address, Queries.Query<String, V> query) {
    if (HostAndPort.parse(address).filter(HostAndPort::isWellFormed).isEmpty()) {
      throw RejectedException.badParameter("expected HOST:PORT, got " + ReportLimits.text(address));
    }
    Queries.Result<V> result = Queries.queryAll(List.of(address), query).values().iterator().next();
    return result
        .answer()
        .orElseThrow(() ->
            RejectedException.unavailable(
                "no manager of this node's swarm answers at "
                    + address
                    + " ("
                    + result.problem().orElse("")
                    + "): check the address and the firewall"));
  }

  /**
   * Rechecks an accepted request to rejoin, in the background. The old swarm may only have been
   * electing or restarting at the time, and the restored manager may never ask again.
   */
  void poll() {
    Optional<NodeIdentity> self = dataDirectory.identity();
    if (self.isPresent() && !dataDirectory.isLocked()) {
      files
          .pendingRestore(self.get().nodeId())
          .ifPresent(pending -> checks.startIfIdle(() -> check(self.get(), pending)));
    }
  }

  private void check(NodeIdentity self, RestoredManager pending) {
    try {
      OldSwarmSigns oldSwarm = pollManagers(self, files.managers(self), pending.epoch());
      files.apply(self.nodeId(), rule -> rule.check(pending, oldSwarm, Instant.now()));
    } catch (RejectedException e) {
      LOG.log(
          Level.INFO,
          "not following the restore at " + pending.manager().addr() + ": " + e.getMessage());
    }
  }

  /** Returns the {@code docker info} warning about a trial restore or a refused one. */
  Optional<String> warning() {
    return dataDirectory
        .identity()
        .flatMap(self ->
            self.rehearsal()
                ? Optional.of("WARNING: " + Rehearsals.NOTICE)
                : files
                    .refusedRestores(self.nodeId())
                    .remark(Instant.now())
                    .map(greeting -> RefusedCalls.warning("This node", greeting)));
  }

  private NodeIdentity self() {
    if (dataDirectory.isLocked()) {
      throw RejectedException.unavailable(LocalSwarm.IS_LOCKED);
    }
    return dataDirectory
        .identity()
        .orElseThrow(() -> RejectedException.unavailable("This node is not part of a swarm"));
  }

  @Override
  public void close() {
    checks.close();
  }
}
