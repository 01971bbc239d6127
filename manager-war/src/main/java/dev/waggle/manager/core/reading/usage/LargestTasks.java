package dev.waggle.manager.core.reading.usage;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Task;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the tasks that use the most memory on a node. */
public final class LargestTasks {
  private static final int COUNT = 3;

  private LargestTasks() {}

  /** Returns names and bytes, the largest first. A task and its successor add up under one name. */
  public static List<Map.Entry<String, Long>> on(
      NodeId node, ClusterState state, UsageSnapshot usage) {
    Map<String, Long> bytes = new TreeMap<>();
    for (Task task : UsageSnapshot.running(state, state.tasksOn(node))) {
      usage
          .use(task)
          .memoryBytes()
          .ifPresent(used -> bytes.merge(UsageRows.nameOf(state, task), used, Long::sum));
    }
    return bytes.entrySet().stream()
        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
        .limit(COUNT)
        .toList();
  }
}
