package dev.waggle.manager.app.backup;

import dev.waggle.dispatch.Brief;
import dev.waggle.dispatch.Fence;
import dev.waggle.dispatch.Followed;
import dev.waggle.dispatch.ManagerAddress;
import dev.waggle.dispatch.NodeIdentity;
import dev.waggle.manager.adapter.node.HostAndPort;
import dev.waggle.manager.adapter.node.NodeHome;
import dev.waggle.manager.adapter.security.ReloadableTls;
import dev.waggle.manager.adapter.security.RestoreClient;
import dev.waggle.manager.adapter.security.RestoreClient.Answered;
import dev.waggle.manager.core.cluster.LocalSwarm;
import dev.waggle.manager.core.decision.RejectedException;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.RestoredManager;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Any node's side of a restore: it tells whom it follows, and notes the restored manager. */
public final class Rejoin {
  private static final Logger LOG = System.getLogger(Rejoin.class.getName());

  private final NodeHome home;
  private final Supplier<ReloadableTls> tls;
  private final AgentDirectory agent;

  public Rejoin(NodeHome home, Supplier<ReloadableTls> tls) {
    this.home = home;
    this.tls = tls;
    this.agent = new AgentDirectory(home.directory());
  }

  Followed followed() {
    NodeIdentity self = self();
    Optional<RestoredManager> called = called(self);
    List<ManagerAddress> managers =
        Stream.concat(managers(self), called.map(RestoredManager::manager).stream())
            .distinct()
            .toList();
    return new Followed(
        called.map(RestoredManager::epoch).orElseGet(this::heldEpoch),
        managers,
        led(new RestoreClient(tls.get()), managers.stream(), Long.MAX_VALUE));
  }

  void follow(String address) {
    NodeIdentity self = self();
    if (HostAndPort.parse(address).filter(HostAndPort::isWellFormed).isEmpty()) {
      throw new RejectedException(
          Rejection.badParameter("expected HOST:PORT, got " + Brief.text(address)));
    }
    RestoreClient client = new RestoreClient(tls.get());
    Answered restored = managerAt(client, address);
    long epoch = restored.life().count();
    if (epoch <= heldEpoch()) {
      throw conflict(
          "manager "
              + address
              + " is not of a later restore than the swarm that this node follows");
    }
    // A restore that was made by mistake, or as a drill, must not wait here for the next outage.
    Optional<String> led = led(client, managers(self), epoch);
    if (led.isPresent()) {
      forget(); // an earlier call may have met an election
      throw conflict(
          "this node's swarm is running: its manager "
              + led.get()
              + " has a leader. Stop the managers of one of the two swarms");
    }
    note(
        self,
        new RestoredManager(RestoredManager.FORMAT, self.nodeId(), epoch, restored.manager()));
  }

  private synchronized void forget() {
    try {
      RestoredManager.delete(home.directory());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to " + home.directory(), e);
    }
  }

  /** Of two restored managers that call, all nodes choose the same. */
  private synchronized void note(NodeIdentity self, RestoredManager restored) {
    if (called(self).filter(known -> known.epoch() > restored.epoch()).isPresent()) {
      throw conflict(
          "a manager of a later restore has called this node: use that one, or restore again");
    }
    if (called(self).equals(Optional.of(restored))) {
      return;
    }
    try {
      restored.write(home.directory());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write to " + home.directory(), e);
    }
    LOG.log(
        Level.INFO,
        "the swarm was restored at "
            + restored.manager().addr()
            + "; this node rejoins it after a minute without a leader in its old swarm");
  }

  private static Answered managerAt(RestoreClient client, String address) {
    Queries.Result<Answered> result =
        Queries.ofAll(List.of(address), client::manager).values().iterator().next();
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

  /** One of these that has a leader, in an epoch that this node would obey. */
  private Optional<String> led(
      RestoreClient client, Stream<ManagerAddress> managers, long belowEpoch) {
    long held = heldEpoch();
    return Queries.managers(client, managers.map(ManagerAddress::addr)).stream()
        .filter(one -> one.life().hasLeader())
        .filter(one -> one.life().count() >= held && one.life().count() < belowEpoch)
        .map(one -> one.manager().addr())
        .findFirst();
  }

  private Stream<ManagerAddress> managers(NodeIdentity self) {
    return Stream.concat(agent.managers().stream(), self.managers().stream());
  }

  private long heldEpoch() {
    return agent.fence().map(Fence::epoch).orElse(0L);
  }

  private Optional<RestoredManager> called(NodeIdentity self) {
    return RestoredManager.read(home.directory(), self.nodeId(), agent.fence());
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
}
