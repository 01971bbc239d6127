package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Failed;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Inactive;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Locked;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Manager;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Starting;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Superseded;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Worker;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Close;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.GreetAsLocked;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.LogStart;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.OpenClusterPort;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.OpenKeys;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.StartLog;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Wipe;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.ConfiguredJoin;
import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Derives the node's state from its disk: at a start, after an unlock, and after a failure. */
final class NodeStart {
  private static final Duration RETRY = Duration.ofSeconds(5);
  private static final List<Integer> BACKOFF_SECONDS = List.of(5, 5, 10, 20, 20, 20, 40, 60);

  private NodeStart() {}

  /** Resumes the stored membership. Without one, joins the swarm in the start options, if any. */
  static Flow onProcessStart(LocalNode node) {
    if (hasMembership(node) || node.facts().identityLost().isPresent()) {
      return resume(node);
    }
    return flow()
        .ask(
            new ConfiguredJoin(),
            join ->
                join.map(pending -> SwarmJoin.save(pending).then(() -> resume(node)))
                    .orElseGet(() -> resume(node)));
  }

  static Flow unlock(LocalNode node, OpenKeys key) {
    return flow().run(key).enter(new Starting("")).reply().then(() -> resume(node));
  }

  /** Restarts the node's membership. The last error stays visible until the start succeeds. */
  static Flow restart(LocalNode node) {
    String error = node.facts().log().flatMap(OpenLog::failure).orElse(node.state().error());
    return flow().enter(new Starting(error)).then(() -> resume(node));
  }

  static Flow resume(LocalNode node) {
    NodeFacts facts = node.facts();
    Optional<String> lost = facts.identityLost();
    if (lost.isPresent()) {
      return flow().enter(new Failed(lost.get()));
    }
    if (facts.identity().isPresent()) {
      return AddressWatch.atStart(node).then(() -> resume(node, node.self()));
    }
    return facts
        .pendingJoin()
        .map(join -> SwarmJoin.resume(node, join))
        .orElseGet(() -> flow().enter(new Inactive()));
  }

  private static Flow resume(LocalNode node, NodeIdentity self) {
    if (self.stage() == Stage.LEAVING) {
      return SwarmLeave.resume(node);
    } else if (SwarmFounding.isUnfinished(self)) {
      return SwarmFounding.resume(node);
    } else if (node.facts().isLocked()) {
      return flow().enter(new Locked()).then(() -> announceLocked(self));
    } else if (self.stage() == Stage.FORCING) {
      return ForceNewCluster.resume(node);
    } else if (self.raftMember().isEmpty() || self.stage() != Stage.MEMBER) {
      return startCertified(node);
    }
    // Check before the log opens: two managers of an earlier epoch could form a quorum.
    return EpochWatch.checkSuperseded(
        node,
        superseded ->
            superseded
                .map(why -> openPort(node.self()).mark(Step.OPENED).enter(new Superseded(why)))
                .orElseGet(() -> asManager(node)));
  }

  /** Tells other managers that this one is locked. Repeats, because the port may be in use. */
  private static Flow announceLocked(NodeIdentity self) {
    return flow().run(new GreetAsLocked(self)).pause(RETRY).then(() -> announceLocked(self));
  }

  private static Flow asManager(LocalNode node) {
    return open(node.self())
        .branch(
            () -> flow().enter(new Manager()),
            failure ->
                failure instanceof DamagedLogException damage
                    ? LogRecovery.begin(node, damage)
                    : flow().fail(failure));
  }

  /** Continues from a stored certificate: as a worker, or as a manager that has no vote yet. */
  static Flow startCertified(LocalNode node) {
    NodeIdentity self = node.self();
    if (self.raftMember().isPresent()) {
      return LearnerPromotion.begin(node);
    }
    return open(self)
        .then(() -> self.stage() == Stage.ISSUED ? markComplete(node) : flow())
        .enter(new Worker());
  }

  /** Records on disk that the membership change is complete. */
  static Flow markComplete(LocalNode node) {
    return flow().run(new Save(node.self().withStage(Stage.MEMBER))).mark(Step.SETTLED);
  }

  /** Closes what is open, and opens the cluster port and a manager's log. */
  static Flow open(NodeIdentity self) {
    Flow port = openPort(self);
    return self.raftMember()
        .map(member -> port.run(new StartLog(self, logStart(self, member))))
        .orElse(port)
        .mark(Step.OPENED);
  }

  static Flow openPort(NodeIdentity self) {
    return flow().run(new Close(self.raftMember().isPresent())).run(new OpenClusterPort(self));
  }

  /**
   * The Raft log may be missing only if no other node relies on it: this manager has not yet stored
   * itself among the voters, or its init is unfinished.
   */
  private static LogStart logStart(NodeIdentity self, RaftMembership member) {
    boolean neverVoted = member.isAlone() ? self.stage() == Stage.ISSUED : !member.includesSelf();
    return neverVoted ? LogStart.EXISTING_OR_EMPTY : LogStart.EXISTING;
  }

  /** Deletes what a failed init or join has stored. */
  static Flow discard(LocalNode node) {
    return flow()
        .run(new Close(false))
        .run(new Wipe())
        // On a full disk even the wipe fails. That is harmless if nothing was stored.
        .onFailure(failure -> hasMembership(node) ? flow().fail(failure) : flow());
  }

  /** Handles any failure that the current flow does not: closes the node and retries later. */
  static Flow onFailure(LocalNode node, RuntimeException cause) {
    return flow()
        .log(Level.DEBUG, "a step of this node's lifecycle failed", cause)
        .run(new Close(node.status().identity().flatMap(NodeIdentity::raftMember).isPresent()))
        .onFailure(e -> flow().log(Level.WARNING, "cannot close the log and the ports", e))
        .enter(new Failed(String.valueOf(cause.getMessage())))
        .refuse(cause)
        .then(() -> flow().pause(backoff(node.failures())))
        .then(() -> hasMembership(node) ? restart(node) : flow());
  }

  private static Duration backoff(int failures) {
    return Duration.ofSeconds(BACKOFF_SECONDS.get(Math.min(failures, BACKOFF_SECONDS.size()) - 1));
  }

  private static boolean hasMembership(LocalNode node) {
    return node.facts().identity().isPresent() || node.facts().pendingJoin().isPresent();
  }
}
