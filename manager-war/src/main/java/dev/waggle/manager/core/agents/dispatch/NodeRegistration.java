package dev.waggle.manager.core.agents.dispatch;

import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Node.ProbeTarget;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.NodeStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AgentMessage.Hello;
import java.util.Optional;
import java.util.OptionalLong;

/** Stores what a node reports when it opens a session, if anything has changed. */
final class NodeRegistration {
  private NodeRegistration() {}

  /**
   * Makes the node Ready. If it is Down because of its engine, a later heartbeat does that.
   *
   * @param address the node's source address, without port
   */
  static void register(
      Draft draft, Node node, Hello hello, String address, DecisionContext context) {
    if (wasRebooted(node, hello)) {
      failRunning(draft, node, context);
    }
    Node registered =
        node.withDescription(hello.description())
            .withStatus(new NodeStatus(NodeState.READY, Optional.empty(), Optional.of(address)))
            .withBookkeeping(bookkeeping(node.bookkeeping(), hello));
    if (DegradedNodes.lacksEngine(node)) {
      registered =
          registered
              .withStatus(node.status().withAddr(address))
              .withBookkeeping(
                  registered
                      .bookkeeping()
                      .withDownSinceMillis(node.bookkeeping().downSinceMillis()));
    }
    if (!registered.equals(node)) {
      draft.put(registered.withUpdatedAt(context.wallClock()));
    }
  }

  private static Node.Bookkeeping bookkeeping(Node.Bookkeeping stored, Hello hello) {
    Node.Bookkeeping updated =
        stored
            .withDownSinceMillis(OptionalLong.empty())
            .withTrust(hello.trust())
            .withRelease(hello.version())
            .withReadsFormat(hello.readsFormat());
    Node.Bookkeeping withBoot = hello.bootId().map(updated::withBootId).orElse(updated);
    boolean sameProbe = stored.probe().map(ProbeTarget::address).equals(hello.probeAddress());
    return sameProbe
        ? withBoot
        : hello
            .probeAddress()
            .map(probe -> withBoot.withProbe(new ProbeTarget(probe, false)))
            .orElse(withBoot);
  }

  private static boolean wasRebooted(Node node, Hello hello) {
    return node.bookkeeping().bootId().isPresent()
        && hello.bootId().isPresent()
        && !node.bookkeeping().bootId().equals(hello.bootId());
  }

  private static void failRunning(Draft draft, Node node, DecisionContext context) {
    draft.state().tasksOn(node.id()).stream()
        .filter(NodeRegistration::ranInContainer)
        .forEach(task -> draft.put(failed(task, context)));
  }

  private static boolean ranInContainer(Task task) {
    return !task.state().isBefore(TaskState.STARTING) && !task.state().isTerminal();
  }

  private static Task failed(Task task, DecisionContext context) {
    return TaskTransitions.observed(
        task,
        task.status()
            .withState(TaskState.FAILED)
            .withErr("the machine was restarted")
            .withTimestamp(context.wallClock()),
        context);
  }
}
