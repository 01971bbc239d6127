package dev.waggle.manager.core.state.usage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Task;
import dev.waggle.model.usage.DiskUse;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.usage.Use;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class UsageCollectorTest {
  private final PolicyWorld world = new PolicyWorld();
  private final UsageCollector collector = new UsageCollector();
  private Task task;
  private NodeId node;

  @BeforeEach
  void run() {
    world.deploy(Clusters.service("web").build().spec());
    world.pass(2);
    task = world.running("web").getFirst();
    node = task.nodeId().orElseThrow();
  }

  private void report(ClusterState state, NodeId from, Use use, long millis) {
    collector.record(
        state,
        from,
        new UsageReport(use, Optional.of(new DiskUse(5, 4)), Map.of(task.id(), use)),
        millis);
  }

  @Test
  void a_node_is_believed_only_about_its_own_tasks_and_within_reason() {
    world
        .state()
        .nodes()
        .forEach(each -> report(world.state(), each.id(), Use.of(-1, Long.MAX_VALUE), 0));
    report(world.state(), node, Use.of(1, 1), 100);

    assertThat(collector.at(100).use(task)).isEqualTo(Use.UNKNOWN);
    assertThat(collector.at(100).newest(node).orElseThrow().disk()).isEmpty();
    assertThat(
            collector.at(100).samples().stream().filter(all -> !all.getFirst().tasks().isEmpty()))
        .hasSize(1);
  }

  @Test
  void it_forgets_what_is_removed_or_an_hour_old() {
    report(world.state(), node, Use.of(1, 1), 0);
    collector.tick(world.state(), 0);
    assertThat(collector.at(0).serviceHours()).hasSize(1);
    world.submit(ServiceCommands.remove("web"));
    collector.tick(world.state(), 30_000);
    assertThat(collector.at(0).serviceHours()).isEmpty();
    assertThat(collector.at(0).samples()).isEmpty();
    collector.tick(world.state(), 3_600_000);
    assertThat(collector.at(0).nodeHours()).isEmpty();
  }

  @Test
  void only_so_many_keep_their_hour() {
    ClusterState large =
        Clusters.clusterWith(
            IntStream.rangeClosed(0, UsageCollector.MAX_HISTORIES)
                .<Clusters.Part>mapToObj(number -> Clusters.node("n" + number + "x"))
                .toList());
    large.nodes().forEach(each -> report(large, each.id(), Use.of(1, 1), 0));
    collector.tick(large, 0);
    assertThat(collector.at(0).samples().size()).isEqualTo(UsageCollector.MAX_HISTORIES + 1);
    assertThat(collector.at(0).nodeHours().size()).isEqualTo(UsageCollector.MAX_HISTORIES);
  }

  @Test
  void a_crash_loop_does_not_push_its_deployment_off_the_chart() {
    UsageHour hour = UsageHour.EMPTY.withMark(0, UsageHour.Cause.DEPLOY, "updated");
    for (int step = 0; step < 100; step++) {
      hour = hour.withMark(step * UsageHour.STEP_MILLIS, UsageHour.Cause.RESTART, "failed");
    }
    assertThat(hour.marks())
        .hasSize(UsageHour.MAX_MARKS)
        .map(UsageHour.Mark::text)
        .startsWith("updated");
  }
}
