package dev.waggle.manager.core.membership.lifecycle;

import dev.waggle.manager.app.Identities;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Install;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.Issued;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.RaftMembership.Voter;
import dev.waggle.protocol.RenewGrant;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Identities, requests and grants. A certificate is just the text of its lifetime. */
final class Members {
  static final Duration LIFETIME = Duration.ofDays(90);
  static final String ROOT = "root";
  static final ManagerAddress OTHER =
      new ManagerAddress(new NodeId("b".repeat(25)), "192.0.2.2:2377");
  private static final ManagerAddress OWN = new ManagerAddress(Identities.SELF, "192.0.2.1:2377");
  private static final Voter ME = new Voter("a.1", "192.0.2.1:2378");
  private static final Voter SECOND = new Voter("b.2", "192.0.2.2:2378");
  private static final Voter THIRD = new Voter("c.3", "192.0.2.3:2378");

  static final RaftMembership NEW_MEMBERSHIP = new RaftMembership("a.4", List.of(SECOND, THIRD));
  static final NodeIdentity WORKER = Identities.WORKER.withManagers(List.of(OTHER));
  static final NodeIdentity ALONE =
      Identities.MANAGER
          .withManagers(List.of(OWN))
          .withRaftMember(new RaftMembership("a.1", List.of(ME)));
  static final NodeIdentity MANAGER =
      ALONE
          .withManagers(List.of(OWN, OTHER))
          .withRaftMember(new RaftMembership("a.1", List.of(ME, SECOND, THIRD)));
  static final NodeIdentity LEARNER = MANAGER.withRaftMember(NEW_MEMBERSHIP);

  static final NodeRequest LEAVE = new NodeRequest.Leave(true);
  static final NodeRequest FORCE = new NodeRequest.Force(Optional.empty(), Optional.empty());
  static final NodeRequest JOIN =
      new NodeRequest.Join(
          new PendingJoin(
              OTHER.addr(),
              "token",
              "key",
              "request",
              OWN.addr(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty()));

  private Members() {}

  static NodeRequest init(NodeIdentity self, NodeCredentials credentials) {
    Command<?> first =
        (_, _) -> {
          throw new AssertionError("only a real log decides");
        };
    return new NodeRequest.CreateSwarm(
        new Install(self.withStage(Stage.ISSUED), credentials, LockSetting.NONE),
        Optional.empty(),
        List.of(first));
  }

  static JoinAnswer granted(NodeIdentity self, NodeCredentials credentials) {
    JoinGrant grant =
        new JoinGrant(
            self.nodeId(),
            self.clusterId(),
            self.role(),
            credentials.certificate(),
            OWN.addr(),
            self.epoch(),
            self.managers(),
            self.raftMember(),
            Optional.empty());
    return new JoinAnswer.Granted(grant, credentials, self.listeners());
  }

  static Optional<Issued> issued(NodeIdentity self, Instant now, String root) {
    NodeCredentials next = credentials(now, LIFETIME, root);
    RenewGrant grant =
        new RenewGrant(
            self.role(),
            next.certificate(),
            root,
            self.epoch(),
            self.managers(),
            self.raftMember(),
            Optional.empty(),
            OptionalLong.empty());
    return Optional.of(new Issued(grant, next, validity(next)));
  }

  static NodeCredentials credentials(Instant issued, Duration lifetime, String root) {
    return new NodeCredentials(issued + " " + issued.plus(lifetime), "key", root);
  }

  static Validity validity(NodeCredentials credentials) {
    String[] times = credentials.certificate().split(" ", 2);
    Instant issued = Instant.parse(times[0]);
    return new Validity(
        issued.minusSeconds(300), issued, Instant.parse(times[1]), credentials.root());
  }

  static Optional<Fence> fence(long epoch) {
    return Optional.of(new Fence(Identities.CLUSTER, epoch, 1, 1));
  }
}
