package dev.waggle.manager.core.schedule;

import dev.waggle.manager.core.slot.DesiredState;
import dev.waggle.manager.core.slot.VolumePins;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** Finds the node for tasks whose volumes are pinned, one task at a time. */
final class PinnedPlacement {
  private final ClusterState state;
  private final VolumePins pins;
  private final Function<Node, NodeView> views;
  private Optional<VolumePins> inUse = Optional.empty();

  PinnedPlacement(ClusterState state, Function<Node, NodeView> views) {
    this.state = state;
    this.pins = VolumePins.of(state);
    this.views = views;
  }

  /**
   * Returns why the task waits, if it does.
   *
   * @param ranked for a task whose volumes have no node yet
   */
  Optional<String> place(
      Task task, RefusalMemory.Group group, SpreadRanker.Branch ranked, Consumer<NodeView> assign) {
    List<String> volumes = VolumePins.volumes(state, task);
    List<String> obstacles = new ArrayList<>();
    Predicate<NodeView> take =
        view -> {
          Optional<String> elsewhere = pins.refusal(volumes, view.node());
          if (elsewhere.isEmpty() && group.ask(view).isPresent()) {
            return false;
          }
          Optional<String> obstacle = elsewhere.or(() -> stillUsed(task, volumes, view.node()));
          if (obstacle.isPresent()) {
            obstacles.add(obstacle.get());
            return false;
          }
          pins.take(volumes, view.node());
          assign.accept(view);
          return true;
        };
    VolumePins known =
        volumes.stream().anyMatch(volume -> pins.holder(volume).isPresent()) ? pins : inUse();
    for (String volume : volumes) {
      NodeView holder = known.holder(volume).map(views).orElse(null);
      if (holder != null) {
        return take.test(holder)
            ? Optional.empty()
            : Optional.of(
                VolumePins.has(holder.node(), volume)
                    + (obstacles.isEmpty() ? whyNot(holder, group) : ", but " + obstacles.get(0)));
      }
    }
    return ranked.place(candidate -> take.test(candidate.view()))
        ? Optional.empty()
        : Optional.of(obstacles.stream().findFirst().orElseGet(group::tell));
  }

  private VolumePins inUse() {
    inUse = inUse.or(() -> Optional.of(VolumePins.ofAllTasks(state)));
    return inUse.orElseThrow();
  }

  /**
   * Nobody waits for the end of a task on a lost node, or of a removed service, but this one must.
   */
  private Optional<String> stillUsed(Task task, List<String> volumes, Node node) {
    return state.tasksOn(node.id()).stream()
        .filter(old -> !DesiredState.isWanted(old) && VolumePins.boundTo(state, old).isPresent())
        .filter(
            old ->
                old.serviceId().equals(task.serviceId())
                    ? old.slot() == task.slot() && task.desiredState() != TaskState.READY
                    : old.serviceId().flatMap(state.services()::get).isEmpty())
        .filter(old -> !Collections.disjoint(volumes, VolumePins.volumes(state, old)))
        .findFirst()
        .map(old -> "an earlier task still uses it");
  }

  private static String whyNot(NodeView holder, RefusalMemory.Group group) {
    PlacementFilter filter = group.ask(holder).orElseThrow();
    if (!(filter instanceof ReadyFilter)) {
      return ", but: " + filter.explain(1);
    }
    return holder.node().status().state() == NodeState.DOWN
        ? " and is Down"
        : switch (holder.node().spec().availabilityOrDefault()) {
          case DRAIN -> " and is drained";
          case PAUSE -> " and is paused";
          case ACTIVE -> " and is not ready";
        };
  }
}
