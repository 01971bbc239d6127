package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.cluster.NoLeaderAdvice;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Recovering;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SetLogAside;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.NewRaftId;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.PollManagers;
import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import dev.waggle.protocol.RaftMembership;
import java.time.Duration;
import java.util.List;

/**
 * The recovery of a manager whose log is damaged. The log is moved aside, and the node copies a new
 * one under a new raft id. Under the old id it would vote without the entries that it once
 * acknowledged.
 */
final class LogRecovery {
  private static final Duration RETRY = Duration.ofSeconds(1);

  private LogRecovery() {}

  static Flow begin(LocalNode node, DamagedLogException damage) {
    NodeIdentity self = node.self();
    String problem = String.valueOf(damage.getMessage());
    if (self.raftMember().filter(RaftMembership::isAlone).isPresent()) {
      throw new RaftStartException(
          "%s, and this is the only manager: restore %s from a backup, or remove it to start over"
              .formatted(problem, node.facts().directory()),
          damage);
    }
    // Keep the cluster port open, so that the other managers do not consider this one offline.
    return flow()
        .enter(new Recovering(problem))
        .run(new SetLogAside())
        .then(() -> requestRaftId(node, problem));
  }

  private static Flow requestRaftId(LocalNode node, String damage) {
    return flow()
        .ask(new PollManagers(node.self()), voters -> advise(node, damage, voters))
        .ask(
            new NewRaftId(node.self()),
            member ->
                member
                    .map(granted -> copyLog(node, granted))
                    .orElseGet(() -> flow().pause(RETRY).then(() -> requestRaftId(node, damage))));
  }

  private static Flow advise(LocalNode node, String damage, List<NoLeaderAdvice.Voter> voters) {
    String advice = NoLeaderAdvice.advice(voters, node.self().nodeId());
    return flow()
        .enter(
            new Recovering(damage + ". This manager needs a leader to get a new copy. " + advice));
  }

  private static Flow copyLog(LocalNode node, RaftMembership member) {
    return flow()
        .run(new Save(node.self().withRaftMember(member).withStage(Stage.SEATING)))
        .then(() -> LearnerPromotion.begin(node));
  }
}
