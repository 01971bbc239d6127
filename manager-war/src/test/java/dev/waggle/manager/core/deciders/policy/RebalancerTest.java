package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.mounting;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static dev.waggle.manager.core.deciders.policy.Specs.startingFirst;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.reading.forecast.Plan;
import dev.waggle.manager.core.reading.policy.RebalanceReport;
import dev.waggle.model.object.Task;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RebalancerTest {
  private final PolicyWorld world = new PolicyWorld();

  private void deployWithoutN3(ServiceSpec... specs) {
    world.set("n3", Availability.DRAIN);
    world.deploy(specs);
    world.pass(70);
    world.set("n3", Availability.ACTIVE);
  }

  private void beginMove(ServiceFixture web) {
    deployWithoutN3(spec(web.replicas(3), "rebalance=auto"));
    for (int second = 0; second < 80 && world.state().movingTasks().isEmpty(); second++) {
      world.pass(1);
    }
    assertThat(world.state().movingTasks()).hasSize(1);
  }

  private List<Integer> loads() {
    return world.state().nodes().keys().map(world.state()::activeTasksOn).toList();
  }

  @Test
  void ten_ten_and_none_become_seven_seven_and_six_in_six_moves_with_one_spare_task() {
    deployWithoutN3(spec(service("web").replicas(20), "rebalance=auto"));
    world.pass(59);
    assertThat(loads()).as("the node is not steady yet").containsExactly(10, 10, 0);
    for (int second = 0; second < 200; second++) {
      world.pass(1);
      assertThat(world.running("web")).hasSizeBetween(20, 21);
    }

    assertThat(loads()).containsExactly(7, 7, 6);
    assertThat(world.starts()).hasSize(26);
    assertThat(world.dueMillis()).as("at rest").isEqualTo(Long.MAX_VALUE);
    assertThat(world.explain("web"))
        .hasSize(7)
        .startsWith("its tasks stay: no move would spread it better");
  }

  @Test
  void the_setting_moves_only_what_is_safe_and_the_report_says_so_beforehand() {
    deployWithoutN3(
        spec(service("plain").replicas(3)),
        spec(mounting(service("store"), "data").replicas(3)),
        spec(service("fixed").replicas(3), "rebalance=never"),
        spec(service("alone").replicas(1)),
        spec(service("once").replicas(3).restart("none")),
        spec(service("port").replicas(2).port("host", 80)));
    world.pass(120);
    RebalanceReport report = RebalanceReport.of(world.state(), world::answers);
    assertThat(report.next())
        .singleElement()
        .matches(move -> move.service().equals("plain") && move.to().equals("n3") && !move.asked());
    assertThat(report.staying())
        .map(RebalanceReport.Staying::why)
        .containsExactly(
            "it has one replica and updates stop-first",
            "its label dev.waggle.rebalance says never",
            "its tasks are never restarted",
            "it publishes a port in host mode",
            "it has a volume on its node's disk");
    assertThat(loads()).endsWith(0);

    world.rebalanceAll();
    world.pass(200);
    assertThat(world.nodesOf("plain")).containsExactly("n1", "n2", "n3");
    assertThat(loads()).endsWith(1);
  }

  @Test
  void the_setting_leaves_the_volume_of_a_plugin_alone_but_not_one_on_nfs() {
    world.deploy(
        withDriver("plugin", "{\"Name\":\"lvm\"}"),
        withDriver("nfs", "{\"Name\":\"local\",\"Options\":{\"type\":\"nfs\"}}"));

    assertThat(new MoveEligibility(world.state(), world.stored("plugin")).whyForbidden())
        .contains("it has a plugin's volume, which may stay with its node");
    assertThat(new MoveEligibility(world.state(), world.stored("nfs")).whyForbidden()).isEmpty();
  }

  private static ServiceSpec withDriver(String name, String driver) {
    Mount mount =
        EngineJson.api()
            .fromJson(
                "{\"Type\":\"volume\",\"Source\":\"data\",\"Target\":\"/data\",\"VolumeOptions\":{\"DriverConfig\":%s}}"
                    .formatted(driver),
                Mount.class);
    return spec(
        service(name)
            .replicas(3)
            .task(task ->
                task.withContainerSpec(task.containerOrEmpty().withMounts(List.of(mount)))));
  }

  @Test
  void its_own_label_moves_an_unsafe_service_with_a_warning() {
    beginMove(mounting(service("web"), "data"));

    assertThat(world.warnings())
        .containsExactly(
            "WARNING: Service web: dev.waggle.rebalance=auto moves its tasks although it has a volume on its node's disk");
  }

  @Test
  void twenty_single_services_spread_one_at_a_time() {
    world.rebalanceAll();
    deployWithoutN3(
        IntStream.range(0, 20)
            .mapToObj(n -> spec(startingFirst(service("s" + n).replicas(1))))
            .toArray(ServiceSpec[]::new));
    world.pass(200);

    assertThat(loads()).containsExactly(7, 7, 6);
    assertThat(world.entries()).allMatch(entry -> entry.state().movingTasks().size() <= 1);
  }

  @Test
  void a_task_waits_for_a_better_node_that_is_new_or_takes_another_move() {
    deployWithoutN3(
        IntStream.range(0, 4)
            .mapToObj(n -> spec(service("s" + n).replicas(3), "rebalance=auto"))
            .toArray(ServiceSpec[]::new));
    world.deploy(spec(service("heavy").replicas(10).constraints("node.hostname==n2")));
    world.pass(300);

    assertThat(loads()).endsWith(4);
    assertThat(world.starts()).as("one move for each service").hasSize(4 * 3 + 10 + 4);
  }

  @Test
  void branches_count_before_nodes() {
    world.label("n3", Map.of("zone", "b"));
    deployWithoutN3(
        spec(service("web").replicas(8).spreadOver("node.labels.zone"), "rebalance=auto"));
    world.pass(200);

    assertThat(loads()).containsExactly(2, 2, 4);
  }

  @Test
  void a_new_task_that_fails_is_no_attempt_and_its_node_rests_under_any_leader() {
    beginMove(service("web"));
    world.pass(3);
    world.end(world.state().movingTasks(), TaskState.FAILED);
    world.newLeader(Duration.ZERO);
    world.pass(29 * 60);

    assertThat(world.tasks("web")).hasSize(3);
    assertThat(world.starts()).hasSize(4);
    assertThat(world.explain("web").toString())
        .contains("n3 gets none of its tasks", "called off", "exit status");
    world.pass(90);
    assertThat(loads()).containsExactly(1, 1, 1);
  }

  @Test
  void a_new_task_that_never_runs_is_removed_after_ten_minutes() {
    beginMove(service("web"));
    world.hang(_ -> true);
    world.pass(599);
    assertThat(world.tasks("web")).hasSize(4);
    world.pass(2);
    assertThat(world.tasks("web")).hasSize(3).isEqualTo(world.running("web"));
  }

  @Test
  void a_change_of_the_service_calls_the_move_off() {
    beginMove(service("web"));
    List<Task> before = world.running("web");
    world.scale("web", 3);
    world.pass(2);

    assertThat(world.tasks("web")).isEqualTo(before);
  }

  @Test
  void if_the_old_task_ends_first_the_new_one_is_its_successor() {
    beginMove(service("web"));
    world.end(List.of(RunningMove.all(world.state()).getFirst().old()), TaskState.FAILED);
    world.pass(20);

    assertThat(loads()).containsExactly(1, 1, 1);
    assertThat(world.starts()).hasSize(4);
  }

  @Test
  void a_move_uses_up_no_restart() {
    beginMove(service("web").maxAttempts(1));
    world.pass(10);
    world.end(world.state().tasksOn(Clusters.nodeId("n3")), TaskState.FAILED);
    world.pass(10);

    assertThat(world.running("web")).hasSize(3);
  }

  @Test
  void the_plan_of_a_node_that_comes_back_has_the_moves() {
    world.set("n3", Availability.DRAIN);
    world.deploy(spec(service("web").replicas(6), "rebalance=auto"));
    world.pass(70);

    Plan plan =
        world
            .forecast()
            .plan(NodeCommands.setAvailability("n3", Availability.ACTIVE, Optional.empty()));
    assertThat(plan.summary())
        .contains("2 tasks move to other nodes.", "Never fewer than 6 of 6 run.");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void random_swarms_come_to_rest_where_no_move_is_better(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    PolicyWorld larger =
        new PolicyWorld(Clusters.node("n4"), Clusters.node("n5"), Clusters.node("n6"));
    List<String> later = List.of("n2", "n3", "n4", "n5", "n6");
    later.forEach(node ->
        larger.label(
            node, Map.of("zone", "z" + random.nextInt(2), "rack", "r" + random.nextInt(2))));
    later.forEach(node -> larger.set(node, Availability.PAUSE));
    for (int n = 0; n < 5; n++) {
      String[] levels =
          Arrays.copyOf(new String[] {"node.labels.zone", "node.labels.rack"}, random.nextInt(3));
      larger.deploy(
          spec(
              service("s" + n).replicas(random.nextInt(1, 9)).spreadOver(levels),
              "rebalance=auto"));
    }
    later.forEach(node -> larger.set(node, Availability.ACTIVE));
    larger.pass(900);

    assertThat(larger.dueMillis()).isEqualTo(Long.MAX_VALUE);
    assertThat(RebalanceReport.of(larger.state(), larger::answers).staying())
        .hasSize(5)
        .allMatch(one -> one.why().startsWith("no move"));
    assertThat(larger.entries())
        .allMatch(entry -> entry.state().movingTasks().size() <= Rebalancer.MAX_MOVES);
  }

  @Test
  void a_drain_of_the_old_node_keeps_the_new_task() {
    beginMove(service("web"));
    world.pass(1);
    world.set("n1", Availability.DRAIN);
    assertThat(world.nodesOf("web")).containsExactly("n2", "n3");
  }
}
