package dev.waggle.manager.core.deciders.data;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.data.TaskData;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Service;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the pins (node labels that tie a volume or path to a node) that no service needs, and
 * removes them once the node reports the data gone. The same goes for the marks of old copies.
 */
public final class UnusedPins {
  private final ClusterState state;
  private final Set<String> mountedKeys = new HashSet<>();

  public UnusedPins(ClusterState state) {
    this.state = state;
    for (Service service : state.services()) {
      if (!service.dataPolicy().ignoresPins()) {
        DataClaims.mounted(service.spec()).forEach(data -> mountedKeys.add(data.key()));
      }
    }
  }

  public List<LocalData> of(Node node) {
    List<String> keys = new ArrayList<>(Labels.pins(node.spec()));
    keys.removeIf(key -> mountedKeys.contains(key) || mayBeNeeded(key));
    if (!keys.isEmpty()) {
      state.tasksOn(node.id()).stream()
          .filter(task -> !task.state().isTerminal())
          .flatMap(task -> new TaskData(state, task).mounted().stream())
          .forEach(data -> keys.remove(data.key()));
    }
    return Stream.concat(
            keys.stream().map(key -> NodePins.data(node, key)), NodePins.oldCopies(node).stream())
        .toList();
  }

  /** Whether an anonymous volume may still be needed, because its slot has no running task. */
  private boolean mayBeNeeded(String key) {
    return AnonymousVolumes.serviceOf(key)
        .flatMap(state::serviceNamed)
        .filter(service ->
            state.tasksOf(service.id()).stream()
                .noneMatch(task ->
                    task.state() == TaskState.RUNNING
                        && key.startsWith(AnonymousVolumes.prefix(service.name(), task.slot()))))
        .isPresent();
  }

  /** Removes the unused automatic pins whose data the nodes reported missing. */
  public void release(Draft draft, Instant now, DataQuery query, Inventory inventory) {
    inventory
        .reports()
        .forEach((id, report) -> {
          for (LocalData data : state.nodes().get(id).map(this::of).orElse(List.of())) {
            if (DataSearch.covers(query, data)) {
              NodePins.change(draft, now, id, node -> withUpdatedPin(node, data, report));
            }
          }
        });
  }

  private static Node withUpdatedPin(Node node, LocalData data, DataReport report) {
    return switch (DataCopies.lookUp(report, data).content()) {
      case MISSING ->
          NodePins.note(node, data.key()).manual() ? node : NodePins.without(node, data.key());
      case FILLED -> NodePins.has(node, data.key()) ? NodePins.withWritten(node, data) : node;
      case EMPTY, SPECIAL, UNKNOWN -> node;
    };
  }
}
