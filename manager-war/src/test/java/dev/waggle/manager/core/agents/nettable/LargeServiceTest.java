package dev.waggle.manager.core.agents.nettable;

import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.agents.dispatch.Dispatcher;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.node.Packing;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.ManagerMessage.Networks;
import dev.waggle.protocol.NodeFaults;
import dev.waggle.protocol.compact.TableBase;
import dev.waggle.protocol.network.MemberRow;
import dev.waggle.protocol.network.NetworkTable;
import dev.waggle.testing.NetworkFixtures;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the cost of the network table for a large service on two networks. */
class LargeServiceTest {
  private static final int TASKS = 2_500;

  private final SplittableRandom random = new SplittableRandom(1);
  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1", "n2", "n3");

  private static final class Unheard implements Impairments.Presence {
    @Override
    public boolean hasSession(NodeId node) {
      return false;
    }

    @Override
    public OptionalLong awaySince(NodeId node) {
      return OptionalLong.empty();
    }

    @Override
    public Optional<NodeFaults> faults(NodeId node) {
      return Optional.empty();
    }
  }

  private void deploy() {
    swarm.create(overlay("front", "10.96.0.0/15"));
    swarm.create(overlay("back", "10.128.0.0/15"));
    swarm.create(on("web", TASKS, "front", "back"));
  }

  private Task running(Task task) {
    String container = HexFormat.of().toHexDigits(random.nextLong()).repeat(4);
    return task.withStatus(
        TaskStatus.of(Instant.EPOCH, TaskState.RUNNING, "started")
            .withContainerStatus(new ContainerStatus(container, 7, 0)));
  }

  @Test
  void a_task_takes_less_than_34_bytes_until_it_serves() {
    AtomicLong bytes = new AtomicLong();
    swarm.agent("n2").tap =
        (Networks table, TableBase base) ->
            bytes.addAndGet(
                EngineJson.log()
                    .toJsonBytes(Packing.compact(table, base).orElse(table), ManagerMessage.class)
                    .length);

    deploy();
    swarm.tasks("web").stream()
        .collect(Collectors.partitioningBy(_ -> random.nextBoolean()))
        .values()
        .forEach(half -> swarm.write(draft -> half.forEach(task -> draft.put(running(task)))));

    assertThat(swarm.agent("n2").table.members())
        .hasSize(TASKS)
        .allMatch(
            row -> row.trafficState() == MemberRow.TrafficState.SERVING && row.names().size() == 2);
    assertThat(bytes.get() / TASKS).isBetween(22L, 33L);
  }

  @Test
  void one_change_among_unhealthy_tasks_does_not_cost_a_search_for_each_of_them() {
    swarm.create(overlay("front", "10.96.0.0/15"));
    swarm.create(on("web", TASKS, "front"));
    swarm.write(draft -> swarm.tasks("web").forEach(task -> draft.put(unhealthy(task))));
    Task one = swarm.tasks("web").getFirst();

    long bytes = swarm.costOf(() -> swarm.write(draft -> draft.put(unhealthy(one))));

    assertThat(bytes / TASKS).isLessThan(2_000);
    assertThat(serving()).isEqualTo(TASKS);

    swarm.write(draft -> draft.put(running(swarm.tasks("web").getFirst())));
    assertThat(serving()).isOne();

    swarm.write(draft -> draft.put(unhealthy(swarm.tasks("web").getFirst())));
    assertThat(serving()).isEqualTo(TASKS);
  }

  private Task unhealthy(Task task) {
    return task.withStatus(
        running(task).status().withContainerBookkeeping(own -> own.withUnhealthy(true)));
  }

  private long serving() {
    return swarm.agent("n2").table.members().stream()
        .filter(row -> row.trafficState() == MemberRow.TrafficState.SERVING)
        .count();
  }

  @Test
  void a_new_table_is_built_in_steps_and_has_what_changed_between_them() {
    deploy();
    ClusterState first = swarm.state();
    SwarmTable table = new SwarmTable(first);
    NodeId node = Clusters.nodeId("n2");
    assertThat(table.build(first, Set.of(), 100)).isFalse();
    assertThat(table.fullTable(table.networksOf(node), Set.of()).members()).hasSize(100);

    List<Task> tasks = first.tasks().stream().toList();
    swarm.onApplied =
        entry -> entry.events().forEach(event -> table.onApplied(event, entry.state()));
    swarm.write(draft -> {
      Stream.of(0, 500).map(tasks::get).forEach(draft::remove);
      Stream.of(1, 501).map(tasks::get).map(this::running).forEach(draft::put);
    });

    assertThat(table.build(swarm.state(), Set.of(), TASKS)).isTrue();
    assertThat(table.fullTable(table.networksOf(node), Set.of()))
        .isEqualTo(swarm.agent("n2").table);
  }

  @Test
  void a_new_leader_asks_for_turns_until_it_can_send_all_of_the_table() {
    deploy();
    NetworkTable before = swarm.agent("n1").table;
    swarm.newLeader();
    swarm.agent("n1").tableMessages.clear();

    swarm.sendHeartbeat("n1");
    assertThat(swarm.agent("n1").tableMessages).isEmpty();
    swarm.passQuietly(5);

    assertThat(swarm.agent("n1").tableMessages).map(Networks::put).containsExactly(before);
  }

  @Test
  void a_leader_whose_turns_are_rare_builds_the_rest_at_once() {
    swarm.create(on("web", 4_001));
    NodeId node = Clusters.nodeId("n1");

    NodeReports reports = new NodeReports();
    reports.onReport(node, NetworkFixtures.report("n1"));
    TableFeeds feeds =
        new TableFeeds(reports, new Impairments(new Unheard()), new Dispatcher(node));
    Fence fence = swarm.agent("n1").tableMessages.getFirst().fence();
    feeds.onOpened(node, Optional.empty());

    assertThat(feeds.deliveries(swarm.state(), fence, 0)).isEmpty();
    assertThat(feeds.latestStepMillis()).isZero();
    assertThat(feeds.deliveries(swarm.state(), fence, 1_000)).hasSize(1);
  }
}
