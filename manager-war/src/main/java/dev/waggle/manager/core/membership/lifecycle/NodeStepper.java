package dev.waggle.manager.core.membership.lifecycle;

import static dev.waggle.manager.core.membership.lifecycle.Flow.flow;

import dev.waggle.manager.core.membership.lifecycle.NodeAction.FollowAutolock;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.state.decision.RejectedException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The state machine of this node: events in, effects out. It has no thread, no clock and no I/O, so
 * the simulation runs it as production does. Confined to one thread.
 *
 * <pre>
 * trigger                     flow             leads to
 * the process starts          NodeStart        Starting, then what the disk holds
 * swarm init, waggle restore  SwarmFounding    Founding, Manager
 * swarm join                  SwarmJoin        Joining, then Worker or Learner
 * a raft id without a vote    LearnerPromotion Learner, Manager
 * swarm unlock                NodeStart        Starting
 * --force-new-cluster         ForceNewCluster  Forcing, Manager
 * swarm leave                 SwarmLeave       Leaving, Inactive
 * the log is damaged          LogRecovery      Recovering, Learner
 * another role or raft id     Renewal          Switching, then Worker or Learner
 * a later epoch               EpochWatch       Superseded
 * its own removal             StateWatch       Superseded
 * another address             AddressWatch     Starting
 * a full disk has room        HostWatch        Starting
 * any other failure           NodeStart        Failed, Starting
 * </pre>
 *
 * <p>{@link Flows} says which flow may take a step when.
 */
public final class NodeStepper {
  private final LocalNode node;
  private final StateWatch stateWatch;
  private final Renewal renewal;
  private final Flows flows;

  public NodeStepper(NodeFacts facts) {
    this.node = new LocalNode(facts);
    this.stateWatch = new StateWatch(node);
    this.renewal = new Renewal(node);
    this.flows =
        new Flows(
            node,
            List.of(
                stateWatch,
                renewal,
                new EpochWatch(node),
                new AddressWatch(node),
                new HostWatch(node)));
  }

  /** Returns the status, which has the stored identity even before the first step. */
  public LocalStatus status() {
    return node.status();
  }

  /** Processes the event, and runs all flows until they have to wait. */
  public List<NodeEffect> step(NodeEvent event) {
    switch (event) {
      case NodeEvent.Requested call -> flows.request(call.client(), () -> flowOf(call.request()));
      case NodeEvent.Completed done -> flows.onCompleted(done.job(), done.answer());
      case NodeEvent.JobFailed failed -> flows.onFailed(failed.job(), failed.cause());
      case NodeEvent.StateChanged _ -> {
        flows.wake(stateWatch);
        if (renewal.onStateChanged()) {
          flows.wake(renewal);
        }
      }
      case NodeEvent.TimePassed _ -> {}
    }
    return flows.advance();
  }

  /** Returns when to send {@link NodeEvent.TimePassed}; empty while flows wait only for jobs. */
  public OptionalLong deadlineNanos() {
    return flows.deadlineNanos();
  }

  private Flow flowOf(NodeRequest request) {
    return switch (request) {
      case NodeRequest.CreateSwarm create -> SwarmFounding.begin(node, create);
      case NodeRequest.Join join -> SwarmJoin.begin(node, join.join());
      case NodeRequest.Force force -> ForceNewCluster.begin(node, force);
      case NodeRequest.Leave leave -> SwarmLeave.begin(node, leave.force());
      case NodeRequest.Unlock unlock -> NodeStart.unlock(node, unlock.key());
      case NodeRequest.ApplyAutolock _ -> flow().run(new FollowAutolock());
      case NodeRequest.GoBack back -> goBack(back);
      case NodeRequest.AwaitSession await ->
          AgentWaits.awaitSession(node, node.deadlineIn(await.timeout()));
      case NodeRequest.AwaitDemotion _ -> SwarmLeave.awaitDemotion(node);
      case NodeRequest.AwaitCleanHost _ -> AgentWaits.awaitCleanup(node);
    };
  }

  private Flow goBack(NodeRequest.GoBack back) {
    if (!node.facts().identity().equals(Optional.of(back.expected()))) {
      throw RejectedException.conflict(
          "this node's membership has just changed: run the command again");
    }
    return flow().run(new Save(back.next()));
  }
}
