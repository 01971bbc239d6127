package dev.waggle.manager.core.commands.node;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.LostData;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.decision.DecisionContext;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.manager.core.state.slot.NodeConditions;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.DataCommands;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.Role;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Removes a node, blocks its certificate and orphans its tasks, all in one transaction. */
final class NodeRemoval {
  // As in Docker, a removed node stays blocked for this long after its certificate expires.
  private static final Duration BLOCK_AFTER_EXPIRY = Duration.ofDays(7);

  private static final int MAX_LISTED = 50;

  private static final String DELETED = "Task belonged to a node that has been deleted";

  private NodeRemoval() {}

  static Verdict<NodeId> decide(Draft draft, Node node, boolean force, DecisionContext context) {
    Optional<Rejection> refusal = refusal(draft.state(), node, force);
    if (refusal.isPresent()) {
      return Verdict.refused(refusal.get());
    }
    draft
        .state()
        .cluster()
        .ifPresent(cluster -> draft.put(withBlockedNode(cluster, node, context)));
    boolean isLost =
        node.status().state() == NodeState.DOWN
            && !NodeConditions.hasLeft(draft.state(), node.id());
    String why = isLost ? FrozenText.NODE_LOST.text() : DELETED;
    draft.state().tasksOn(node.id()).stream()
        .filter(task -> task.state().isBefore(TaskState.COMPLETE))
        .forEach(task -> draft.put(orphaned(task, why, context)));
    LostData.keep(draft, node);
    draft.remove(node);
    return Verdict.accepted(node.id());
  }

  private static Optional<Rejection> refusal(ClusterState state, Node node, boolean force) {
    if (node.spec().wantedRole() == Role.MANAGER && node.bookkeeping().raftId().isPresent()) {
      return Optional.of(
          Rejection.failedPrecondition(
              "node "
                  + node.id()
                  + " is a cluster manager and is a member of the raft cluster. It must be demoted"
                  + " to worker before removal"));
    }
    if (force) {
      return Optional.empty();
    }
    List<LocalData> pinned =
        Labels.pins(node.spec()).stream().map(key -> NodePins.data(node, key)).toList();
    if (node.status().state() == NodeState.READY || NodeConditions.isStarting(node)) {
      String notDown = "node " + node.id() + " is not down and can't be removed";
      return Optional.of(
          Rejection.failedPrecondition(
              pinned.isEmpty()
                  ? notDown
                  : "%s. It has the pinned %s: first move each with \"%s\""
                      .formatted(
                          notDown, listed(pinned), NodePins.moveCommand(pinned.getFirst()))));
    }
    return pinned.isEmpty() ? Optional.empty() : Optional.of(pinRefusal(state, node, pinned));
  }

  private static Rejection pinRefusal(ClusterState state, Node node, List<LocalData> pinned) {
    Predicate<LocalData> isOfMember =
        data -> DataClaims.isOfMember(state.servicesWithPolicies().values(), data);
    String own =
        pinned.stream()
            .filter(isOfMember.negate())
            .findFirst()
            .map(data -> howToRestore(data, NodePins.resetCommand(state, node, data)))
            .orElse("");
    String member =
        pinned.stream()
            .filter(isOfMember)
            .findFirst()
            .map(data -> howToRefill(data, NodePins.resetCommand(state, node, data)))
            .orElse("");
    return Rejection.failedPrecondition(
        """
        node %s has the pinned %s.
        If its machine lives, join it first: the new node takes the pins over once this one is Down.
        If it is lost for good, "%s" restores its backups, and removes it.
        %sAfter --force, tasks start elsewhere at once, empty or on a copy that another node has\
        """
            .formatted(
                node.displayName(),
                listed(pinned),
                DataCommands.recover(NodePins.argument(state, node)),
                own + member));
  }

  private static String howToRestore(LocalData data, String reset) {
    return """
    If the data is lost, give it up with "%s", and restore it.
    If another node has it, scale its services to 0 and move the label %s there.
    """
        .formatted(reset, Label.PIN.key() + data.key());
  }

  private static String howToRefill(LocalData data, String reset) {
    return """
    The %s belongs to a cluster: give it up with "%s", and restore no backup while another member has the data.
    """
        .formatted(data.kindAndName(), reset);
  }

  private static String listed(List<LocalData> pinned) {
    String shown =
        pinned.stream()
            .limit(MAX_LISTED)
            .map(LocalData::kindAndName)
            .collect(Collectors.joining(", "));
    return Printable.line(shown)
        + (pinned.size() > MAX_LISTED ? " and " + (pinned.size() - MAX_LISTED) + " more" : "");
  }

  private static Cluster withBlockedNode(Cluster cluster, Node node, DecisionContext context) {
    long now = context.clusterMillis();
    Map<String, Long> blockedUntil = new TreeMap<>(cluster.bookkeeping().removedNodes());
    blockedUntil.values().removeIf(until -> until < now);
    blockedUntil.put(
        node.id().value(),
        now + cluster.spec().nodeCertExpiry().toMillis() + BLOCK_AFTER_EXPIRY.toMillis());
    return cluster
        .withBookkeeping(cluster.bookkeeping().withRemovedNodes(blockedUntil))
        .withUpdatedAt(context.wallClock());
  }

  private static Task orphaned(Task task, String why, DecisionContext context) {
    return TaskTransitions.observed(
        task,
        task.status()
            .withState(TaskState.ORPHANED)
            .withMessage(why)
            .withTimestamp(context.wallClock()),
        context);
  }
}
