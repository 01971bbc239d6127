package dev.waggle.manager.core.schedule;

import dev.waggle.manager.core.slot.VolumePins;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import java.util.ArrayList;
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
          Optional<String> obstacle = pins.refusal(volumes, view.node());
          obstacle.ifPresent(obstacles::add);
          if (obstacle.isPresent() || group.ask(view).isPresent()) {
            return false;
          }
          pins.take(volumes, view.node());
          assign.accept(view);
          return true;
        };
    for (String volume : volumes) {
      NodeView holder = pins.holder(volume).map(views).orElse(null);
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
