package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Learner;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Manager;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Close;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.JoinVoters;
import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RaftMembership;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Makes a newly certified manager a voter: it copies the log as a learner, then asks the leader to
 * add it to the voters. It retries until it votes, or is no manager any more.
 */
final class LearnerPromotion {
  static final String STUCK =
      "WARNING: This manager does not vote yet: it is copying the Raft log, or reaches no leader."
          + " Check that a quorum of the other managers runs, and that their cluster and Raft ports are"
          + " open. The node keeps trying until you run \"docker swarm leave --force\".";

  private static final Duration RETRY = Duration.ofMillis(300);

  /** A longer pause, since opening the log blocks other flows, such as a needed renewal. */
  private static final Duration REOPEN = Duration.ofSeconds(3);

  /** The poll interval while the log is being copied. The check needs no I/O. */
  private static final Duration POLL = Duration.ofMillis(25);

  private LearnerPromotion() {}

  static Flow begin(LocalNode node) {
    return flow().enter(new Learner(node.state().error())).then(() -> open(node));
  }

  private static Flow open(LocalNode node) {
    return NodeStart.open(node.self())
        .branch(
            () -> flow().enter(new Learner("")).then(() -> joinVoters(node)),
            failure ->
                failure instanceof DamagedLogException damage
                    ? LogRecovery.begin(node, damage)
                    : flow()
                        .run(new Close(true))
                        .then(() -> retry(failure, REOPEN))
                        .then(() -> open(node)));
  }

  private static Flow retry(RuntimeException failure, Duration after) {
    return flow().enter(new Learner(String.valueOf(failure.getMessage()))).pause(after);
  }

  private static Flow joinVoters(LocalNode node) {
    if (node.facts().appliedState().flatMap(ClusterState::cluster).isEmpty()) {
      return flow().pause(POLL).then(() -> joinVoters(node));
    }
    NodeIdentity voter = withSelfAsVoter(node.self());
    return (voter.equals(node.self()) ? flow() : flow().run(new Save(voter)))
        .mark(Step.VOTERS_KEPT)
        .ask(new JoinVoters(voter), granted -> granted ? becomeManager(node) : flow().pause(RETRY))
        .onFailure(failure -> retry(failure, RETRY))
        .then(() -> node.state() instanceof Manager ? flow() : joinVoters(node));
  }

  private static Flow becomeManager(LocalNode node) {
    return flow()
        .mark(Step.VOTERS_JOINED)
        .then(() -> NodeStart.markComplete(node))
        .enter(new Manager());
  }

  /** Saved before the node may vote, so that a missing log counts as damage from then on. */
  private static NodeIdentity withSelfAsVoter(NodeIdentity self) {
    RaftMembership member = self.raftMember().orElseThrow();
    RaftMembership.Voter own = new RaftMembership.Voter(member.raftId(), self.listeners().raft());
    return member.includesSelf()
        ? self
        : self.withRaftMember(
            member.withVoters(Stream.concat(member.voters().stream(), Stream.of(own)).toList()));
  }
}
