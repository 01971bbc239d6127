package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.move.MoveChange;
import dev.waggle.manager.core.commands.move.MovePlan;
import dev.waggle.manager.core.commands.volume.DataReset;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.ServiceNames;
import dev.waggle.model.stack.StackPlan;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A service whose replicas each have their data, with a limit on those that are unavailable. */
class ClusteredStackTest {
  private static final String PG = "shop_pg";
  private static final String LIMIT = "labels: {dev.waggle.max-unavailable: '1'},";
  private static final String FILE =
      """
      services:
        pg:
          image: pg:1
          volumes: ['pg:/data']
          deploy: {%s replicas: 3, placement: {max_replicas_per_node: 1}, update_config: {parallelism: 0}}
        web: {image: 'web:1', depends_on: [pg]}
      volumes:
        pg: {name: '{{.Service.Name}}-{{.Task.Slot}}'}
      """
          .formatted(LIMIT);

  private final Shop shop = new Shop();
  private final PolicyWorld world = shop.world;

  private StackPlan deploy(String file) {
    Disks.upgrade(world);
    StackPlan plan = shop.deploy(file);
    shop.disks.settle(world);
    world.pass(30);
    return plan;
  }

  private String nodeOf(long slot) {
    Task task =
        world.running(PG).stream().filter(one -> one.slot() == slot).findFirst().orElseThrow();
    return world.state().nodes().get(task.nodeId().orElseThrow()).orElseThrow().displayName();
  }

  private long serving() {
    return world.running(PG).stream().filter(DesiredState::isWanted).count();
  }

  /** Returns the fewest replicas that ran in that time. */
  private long pass(int seconds) {
    long fewest = serving();
    for (int second = 0; second < seconds; second++) {
      world.pass(1);
      fewest = Math.min(fewest, serving());
    }
    return fewest;
  }

  @Test
  void an_update_takes_one_replica_at_a_time_whatever_its_parallelism() {
    assertThat(deploy(FILE).notes()).noneMatch(note -> note.text().contains("not replicated"));
    shop.deploy(FILE.replace("pg:1", "pg:2"));
    assertThat(pass(40)).isEqualTo(2);
    shop.converge();

    shop.deploy(FILE.replace(LIMIT, ""));
    assertThat(pass(10)).as("without the label").isZero();
  }

  @Test
  void an_update_waits_for_a_machine_and_other_services_are_released() {
    deploy(FILE);
    String away = nodeOf(3);
    world.set(away, NodeState.DOWN);
    world.pass(30);
    shop.deploy(FILE.replace(":1", ":2"));
    assertThat(pass(120)).isEqualTo(2);
    assertThat(world.starts()).contains("web:2").doesNotContain("pg:2");
    assertThat(shop.status().services().get(0).text())
        .startsWith(
            "the update waits, because shop_pg.3 is unavailable, and dev.waggle.max-unavailable is 1: ")
        .endsWith("and is Down");
    assertThat(world.warnings())
        .singleElement()
        .asString()
        .contains("go on")
        .doesNotContain("scale");

    world.set(away, NodeState.READY);
    assertThat(pass(60)).isEqualTo(2);
    shop.converge();
  }

  @Test
  void a_second_drain_waits_and_says_so() {
    deploy(FILE);
    String first = nodeOf(1);
    String second = nodeOf(2);
    world.set(first, Availability.DRAIN);
    world.set(second, Availability.DRAIN);
    world.newLeader(Duration.ZERO);
    assertThat(pass(200)).isEqualTo(2);
    assertThat(world.warnings().get(0))
        .contains("the drain of " + second + " waits, because shop_pg.1");
    assertThat(world.explain(PG))
        .anyMatch(line -> line.startsWith("updates, drains and moves wait"));

    world.set(first, Availability.ACTIVE);
    assertThat(pass(30)).isEqualTo(2);
    assertThat(world.nodesOf(PG)).contains(first).doesNotContain(second);
  }

  @Test
  void a_drain_that_starts_first_keeps_a_task_whose_successor_does_not_come() {
    deploy(
        "services: {pg: {image: 'pg:1', deploy: {%s replicas: 3, update_config: {order: start-first}}}}"
            .formatted(LIMIT));
    world.hang(task -> true);
    List.of(nodeOf(1), nodeOf(2)).forEach(node -> world.set(node, Availability.DRAIN));
    assertThat(pass(300)).isEqualTo(2);
    world.hang(task -> false);
    world.pass(30);
    assertThat(Set.copyOf(world.nodesOf(PG))).hasSize(1);
  }

  @Test
  void a_move_waits_unless_its_replica_is_the_one_that_is_unavailable() {
    deploy(FILE.replace("max_replicas_per_node: 1", ""));
    List<String> nodes = List.of(nodeOf(1), nodeOf(2), nodeOf(3));
    world.set(nodes.get(0), Availability.DRAIN);
    world.pass(10);
    String target = nodes.get(2);
    assertThat(MovePlan.of(world.state(), "shop_pg-1", target).orThrow().limitWait()).isEmpty();
    assertThat(MovePlan.of(world.state(), "shop_pg-2", target).orThrow().limitWait()).isPresent();
    MoveChange begin =
        new MoveChange.Begin(
            List.of("shop_pg-2"), world.node(nodes.get(1)).id(), world.node(target).id());
    assertThat(begin.decide(new Draft(world.state()), world.now()).orThrow()).isEmpty();
  }

  @Test
  void stopping_and_scaling_ignore_the_limit() {
    deploy(FILE);
    world.set(nodeOf(1), NodeState.DOWN);
    world.scale(PG, 2);
    assertThat(serving()).isEqualTo(1);
    world.submit(StackSwitch.STOP.command("shop", new ServiceNames(List.of())));
    assertThat(serving()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void an_empty_slot_leaves_its_node_to_a_slot_that_restarts(boolean isLabelled) {
    deploy(isLabelled ? FILE : FILE.replace(LIMIT, ""));
    Node lost = world.node(nodeOf(1));
    String kept = nodeOf(3);
    world.set(lost.displayName(), NodeState.DOWN);
    world.change(draft -> draft.remove(world.node(lost.displayName())));
    shop.disks.settle(world);
    world.pass(30);
    world.end(
        world.running(PG).stream().filter(task -> task.slot() == 3).toList(), TaskState.FAILED);
    shop.disks.settle(world);
    world.pass(60);
    assertThat(nodeOf(3)).isEqualTo(kept);
  }

  @Test
  void a_reset_of_one_member_stops_nothing() {
    deploy(FILE);
    String lost = nodeOf(1);
    world.set(lost, NodeState.DOWN);
    world.pass(30);
    assertThat(DataReset.plan(world.state(), "shop_pg-1").stopped()).isEmpty();

    world.set(nodeOf(2), NodeState.DOWN);
    world.set(nodeOf(3), NodeState.DOWN);
    world.pass(30);
    assertThat(DataReset.plan(world.state(), "shop_pg-1").stopped())
        .as("no member is left")
        .isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "one", "-1", "50%"})
  void a_wrong_limit_is_refused(String value) {
    ServiceSpec spec =
        Specs.withLabel(
            ServiceSpec.of(
                "a",
                TaskSpec.of(ContainerSpec.of("a")),
                new ServiceMode.Replicated(Optional.of(3L))),
            Label.MAX_UNAVAILABLE,
            value);
    assertThatThrownBy(() -> world.deploy(spec)).hasMessageContaining("at least 1");
  }
}
