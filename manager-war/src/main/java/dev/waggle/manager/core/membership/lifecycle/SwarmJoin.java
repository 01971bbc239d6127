package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Inactive;
import dev.waggle.manager.core.membership.lifecycle.LocalNodeState.Joining;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.GreetAsJoining;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Install;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveJoin;
import dev.waggle.manager.core.membership.lifecycle.NodeQuery.AskToJoin;
import dev.waggle.protocol.JoinGrant;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.DiskIdentity;
import dev.waggle.protocol.NodeIdentity.Stage;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * {@code swarm join}: asks for a certificate until it is granted or refused, or the node leaves.
 */
final class SwarmJoin {
  private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(5);

  /** A manager without an answer may be busy: each attempt waits twice as long, up to this. */
  private static final Duration LONGEST_TIMEOUT = Duration.ofSeconds(40);

  private static final Duration RETRY = Duration.ofMillis(500);

  private static final String STUCK =
      "WARNING: This node has not joined the swarm yet: %s. Check the addresses, and the firewalls"
          + " of both machines. The node keeps trying until you run \"docker swarm leave\".";

  private SwarmJoin() {}

  /** Starts a join. A refusal goes to the client, and leaves the node inactive. */
  static Flow begin(LocalNode node, PendingJoin join) {
    Preconditions.of(node).requireInactive();
    return save(join)
        .then(() ->
            join(
                node,
                join,
                failure ->
                    flow()
                        .log(Level.INFO, "this node has not joined the swarm", failure)
                        .enter(new Inactive())
                        .refuse(failure)));
  }

  static Flow save(PendingJoin join) {
    return flow().run(new SaveJoin(join)).mark(Step.JOIN_KEPT);
  }

  /** Resumes a stored join. No client waits, so a refusal becomes the node's error. */
  static Flow resume(LocalNode node, PendingJoin join) {
    return join(node, join, flow()::fail);
  }

  private static Flow join(
      LocalNode node, PendingJoin join, Function<RuntimeException, Flow> onAborted) {
    Joining state = new Joining(join, Optional.empty());
    return flow()
        .enter(state)
        .run(new GreetAsJoining(join))
        .then(() -> requestGrant(state, FIRST_TIMEOUT))
        .then(() -> node.self().raftMember().isEmpty() ? NodeStart.startCertified(node) : flow())
        // A joining manager may soon vote, so its later failures must not delete its membership.
        .branch(
            () -> node.self().raftMember().isPresent() ? LearnerPromotion.begin(node) : flow(),
            failure -> NodeStart.discard(node).then(() -> onAborted.apply(failure)));
  }

  private static Flow requestGrant(Joining state, Duration timeout) {
    return flow()
        .ask(
            new AskToJoin(state.join(), timeout),
            answer ->
                switch (answer) {
                  case JoinAnswer.Granted granted -> install(granted);
                  case JoinAnswer.Unanswered unanswered -> retry(state, unanswered, timeout);
                });
  }

  private static Flow retry(Joining state, JoinAnswer.Unanswered answer, Duration timeout) {
    Joining next = new Joining(state.join(), Optional.of(answer));
    Duration longer = timeout.compareTo(LONGEST_TIMEOUT) < 0 ? timeout.multipliedBy(2) : timeout;
    return flow()
        .log(
            next.equals(state) ? Level.DEBUG : Level.INFO,
            "this node has not joined the swarm yet, retrying: " + answer.why())
        .enter(next)
        .pause(RETRY)
        .then(() -> requestGrant(next, longer));
  }

  private static Flow install(JoinAnswer.Granted granted) {
    JoinGrant grant = granted.grant();
    NodeIdentity identity =
        new NodeIdentity(
            NodeIdentity.FORMAT,
            grant.nodeId(),
            grant.clusterId(),
            grant.role(),
            Stage.ISSUED,
            grant.epoch(),
            grant.managers(),
            grant.raftMember(),
            granted.listeners(),
            DiskIdentity.NONE);
    return flow()
        .run(new Install(identity, granted.credentials(), grant.lock().orElse(LockSetting.NONE)))
        .mark(Step.IDENTITY_KEPT);
  }

  static Optional<String> warning(Joining state) {
    return state.last().map(last -> STUCK.formatted(last.why()));
  }
}
