package dev.waggle.manager.core.reading.usage;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.taskId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Table;
import dev.waggle.manager.core.state.usage.NodeSample;
import dev.waggle.manager.core.state.usage.UsageSnapshot;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.usage.Use;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LargestTasksTest {
  /** Prometheus would drop the second sample of a series. */
  @Test
  void a_task_and_its_successor_on_one_node_are_one_entry() {
    ClusterState state =
        clusterWith(
            node("n1"),
            service("web"),
            task("web", 1).named("old").on("n1"),
            task("web", 1).named("new").on("n1"));
    Map<TaskId, Use> both = Map.of(taskId("old"), Use.of(1, 2), taskId("new"), Use.of(1, 3));
    NodeSample sample = new NodeSample(0, Use.UNKNOWN, Use.UNKNOWN, Optional.empty(), both);
    UsageSnapshot usage =
        new UsageSnapshot(
            0,
            UsageSnapshot.NONE.samples().with(nodeId("n1"), List.of(sample)),
            Table.empty(),
            Table.empty());

    assertThat(LargestTasks.on(nodeId("n1"), state, usage)).containsExactly(Map.entry("web.1", 5L));
  }
}
