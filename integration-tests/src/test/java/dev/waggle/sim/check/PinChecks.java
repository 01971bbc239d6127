package dev.waggle.sim.check;

import dev.waggle.manager.core.membership.backup.RestoreHold;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.sim.check.PolicyChecks.Situation;
import dev.waggle.sim.world.SimHost;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks that a pinned volume is used on only one node, until an operator moves it. */
public final class PinChecks implements PolicyCheck {
  public static final String PIN = "dev.waggle.volume.";

  private final Invariants invariants;
  private final Set<Situation> reached;

  /** The node on which each volume has been written. */
  private final Map<String, NodeId> data = new HashMap<>();

  private final Map<TaskId, Use> uses = new HashMap<>();

  /** A pinned task has one volume. */
  private record Use(String volume, NodeId node) {}

  PinChecks(Invariants invariants, Set<Situation> reached) {
    this.invariants = invariants;
    this.reached = reached;
  }

  @Override
  public void applied(Step step) {
    ClusterState state = step.after();
    uses.values().removeIf(use -> !state.nodes().contains(use.node()));
    if (data.values().removeIf(node -> !state.nodes().contains(node))) {
      reached.add(Situation.PIN_GIVEN_UP);
    }
    for (Task task : step.assigned()) {
      if (Step.label(step.serviceOf(task).orElseThrow(), "volumes").equals("pinned")) {
        Mount mount =
            state
                .specOf(task)
                .orElseThrow()
                .taskTemplate()
                .containerOrEmpty()
                .mountsOrEmpty()
                .getFirst();
        String volume =
            mount.source().orElseThrow().replace("{{.Task.Slot}}", Long.toString(task.slot()));
        uses.put(task.id(), new Use(volume, task.nodeId().orElseThrow()));
      }
    }
    for (Task task : step.put(Task.class)) {
      Use use = uses.get(task.id());
      if (use != null && Step.serves(task) && !RestoreHold.isActive(state)) {
        invariants.require(
            holders(state, use.volume()).equals(List.of(use.node())),
            () -> "a task runs, and its node is not the one with the label: " + use);
      }
      if (task.status().err().orElse("").contains(" has volume ")) {
        reached.add(Situation.PIN_AWAITED);
      }
    }
  }

  public static List<NodeId> holders(ClusterState state, String volume) {
    return state.nodes().stream()
        .filter(node -> node.spec().labelsOrEmpty().containsKey(PIN + volume))
        .map(Node::id)
        .toList();
  }

  @Override
  public void started(SimHost host, TaskId task) {
    Use use = uses.get(task);
    if (use != null) {
      invariants.require(
          data.computeIfAbsent(use.volume(), _ -> host.id()).equals(host.id()),
          () -> "volume " + use.volume() + " is used on a second node: " + host + ", " + task);
    }
  }

  /** Records that the operator has copied the volume to this node. */
  public void copied(String volume, NodeId to) {
    uses.values().removeIf(use -> use.volume().equals(volume));
    data.put(volume, to);
  }

  /** Forgets the pins that are newer than the backup. */
  @Override
  public void restored(ClusterState state, Instant now) {
    data.entrySet().removeIf(pin -> !holders(state, pin.getKey()).contains(pin.getValue()));
    uses.keySet().removeIf(task -> !state.tasks().contains(task));
  }
}
