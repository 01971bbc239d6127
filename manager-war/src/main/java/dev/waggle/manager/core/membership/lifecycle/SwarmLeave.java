package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Inactive;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Leaving;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Close;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Wipe;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.LeaveVoters;
import dev.waggle.protocol.NodeIdentity.Stage;
import java.lang.System.Logger.Level;
import java.time.Duration;

/**
 * {@code swarm leave}: a manager leaves the voters if the others keep a quorum. Then the node
 * deletes its membership. The agent sees that, and removes the tasks.
 */
final class SwarmLeave {
  private static final int TRIES = 5;
  private static final Duration RETRY = Duration.ofMillis(300);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration DEMOTION_TIMEOUT = Duration.ofSeconds(30);

  /** The attempts to leave the voters. Those during an election are not {@code counted}. */
  private record Attempts(long deadline, int counted, boolean hadQuorum) {}

  private SwarmLeave() {}

  static Flow awaitDemotion(LocalNode node) {
    return awaitDemotion(node, node.deadlineIn(DEMOTION_TIMEOUT));
  }

  private static Flow awaitDemotion(LocalNode node, long deadline) {
    return Preconditions.of(node).isBeingDemoted() && !node.isPast(deadline)
        ? flow().pause(RETRY).then(() -> awaitDemotion(node, deadline))
        : flow();
  }

  /** If the leave cannot be stored, nothing changes. */
  static Flow begin(LocalNode node, boolean force) {
    Preconditions.of(node).requireMayLeave(force);
    return node.facts()
        .identity()
        .map(self -> flow().run(new Save(self.withStage(Stage.LEAVING))).mark(Step.LEAVING_KEPT))
        .orElse(flow())
        .enter(new Leaving())
        .then(() -> leave(node));
  }

  /** After a kill a manager opens its log again, to give up its vote. */
  static Flow resume(LocalNode node) {
    return flow()
        .enter(new Leaving())
        .then(() -> node.self().raftMember().isPresent() ? NodeStart.open(node.self()) : flow())
        .onFailure(failure ->
            flow().log(Level.INFO, "leaving the swarm without opening the Raft log", failure))
        .then(() -> leave(node));
  }

  private static Flow leave(LocalNode node) {
    Flow leftVoters =
        node.facts().log().isPresent()
            ? leaveVoters(node, new Attempts(node.deadlineIn(TIMEOUT), 0, false))
                .mark(Step.VOTERS_LEFT)
            : flow();
    return leftVoters
        .run(new Close(false))
        .mark(Step.CLOSED)
        .run(new Wipe())
        .mark(Step.WIPED)
        .enter(new Inactive());
  }

  /**
   * Asks the leader to remove this voter, which would otherwise count against the others' quorum.
   * Retries failures and waits for elections, but gives up at once if there is no quorum.
   */
  private static Flow leaveVoters(LocalNode node, Attempts before) {
    OpenLog log = node.facts().log().orElseThrow();
    if (log.members().voters().size() == 1) {
      return flow();
    }
    boolean hasLeader = log.hasLeader();
    boolean electing = !hasLeader && log.reachesQuorum();
    Attempts updated =
        new Attempts(
            before.deadline(),
            before.counted() + (electing ? 0 : 1),
            before.hadQuorum() || hasLeader || electing);
    return flow()
        .ask(
            new LeaveVoters(node.self()),
            left -> left ? flow() : flow().fail(new IllegalStateException("no leader has agreed")))
        .onFailure(failure -> retry(node, updated, failure));
  }

  private static Flow retry(LocalNode node, Attempts attempts, RuntimeException failure) {
    if (!attempts.hadQuorum() || attempts.counted() == TRIES || node.isPast(attempts.deadline())) {
      return flow()
          .log(
              Level.INFO,
              "left the swarm, but could not remove this manager from the Raft members",
              failure);
    }
    return flow()
        .pause(RETRY.multipliedBy(Math.max(1, attempts.counted())))
        .then(() -> leaveVoters(node, attempts));
  }
}
