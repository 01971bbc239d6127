package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static dev.waggle.protocol.PullReport.State.MISSING;
import static dev.waggle.protocol.PullReport.State.PRESENT;
import static dev.waggle.protocol.PullReport.State.PULLING;
import static dev.waggle.protocol.PullReport.State.STALLED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.commands.service.StackService;
import dev.waggle.manager.core.deciders.stack.ServiceRollout;
import dev.waggle.manager.core.deciders.update.ImagePulls;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.DiskShortage;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.PullOrder;
import dev.waggle.protocol.PullReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class PullAheadTest {
  private PolicyWorld world = new PolicyWorld();
  private boolean settled = true;
  private Set<NodeId> silent = Set.of();
  private final ImagePulls pulls =
      new ImagePulls(node -> world.answers(node) && !silent.contains(node), _ -> settled);

  /** Runs the first spec, and begins the update to the second. */
  private void update(ServiceSpec from, ServiceSpec to) {
    world.pullAhead(pulls);
    world.deploy(from);
    world.pass(20);
    world.deploy(to);
    world.pass(20);
  }

  private void update(ServiceFixture web) {
    update(spec(web.image("web:1")), spec(web.image("web:2")));
  }

  private static ServiceFixture web(int replicas, String failureAction) {
    return service("web")
        .replicas(replicas)
        .updating(config -> config.withFailureAction(failureAction));
  }

  private Map<String, PullOrder> orders() {
    Map<String, PullOrder> byName = new TreeMap<>();
    pulls
        .orders(world.state(), service -> service.bookkeeping().registryAuth().stream().toList())
        .forEach((node, orders) ->
            byName.put(RunningMove.nodeName(world.state(), Optional.of(node)), orders.getFirst()));
    return byName;
  }

  private void report(PullReport.State state, String... nodes) {
    for (String node : nodes) {
      report(node, orders().get(node), state);
    }
    world.pass(3);
  }

  private void report(String node, PullOrder order, PullReport.State state) {
    pulls.onReports(
        world.node(node).id(),
        List.of(
            new PullReport(
                order.id(), state, state == MISSING ? "No such image" : "1 of 2 layers")),
        world.now().clusterMillis());
  }

  /** Returns the node and image of each running task. */
  private String running() {
    return world.running("web").stream()
        .map(task ->
            RunningMove.nodeName(world.state(), task.nodeId())
                + "="
                + world.state().templateOf(task).containerOrEmpty().imageOrEmpty())
        .sorted()
        .collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop-first", "start-first"})
  void all_nodes_pull_together_and_a_slow_one_holds_up_no_other(String order) {
    update(service("web").global().updating(config -> config.withOrder(order)));
    assertThat(orders()).containsOnlyKeys("n1", "n2", "n3");
    assertThat(world.tasks("web")).hasSize(3);

    report(PULLING, "n1");
    assertThat(world.status("web"))
        .isEqualTo("updating: update in progress; waiting for the image on n1: 1 of 2 layers");
    report(PRESENT, "n3");
    assertThat(running()).isEqualTo("n1=web:1 n2=web:1 n3=web:2");

    report(PRESENT, "n1", "n2");
    world.pass(10);
    assertThat(world.status("web")).isEqualTo("completed: update completed");
    assertThat(orders()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"pause, paused", "rollback, rollback_completed"})
  void a_missing_image_fails_the_update_and_stops_nothing(String action, String state) {
    update(web(3, action));

    report(MISSING, "n1", "n2", "n3");
    world.pass(60);

    assertThat(world.status("web")).startsWith(state).endsWith(": No such image");
    assertThat(world.running("web")).hasSize(3);
    assertThat(world.starts()).hasSize(3);
    assertThat(new SwarmHealth(world.state(), RuntimeFacts.NONE).service("web").why().orElse(""))
        .doesNotContain("not restarted");
  }

  @Test
  void the_node_of_the_replacement_needs_the_image() {
    update(web(1, "pause").port("host", 80));

    report(PRESENT, "n1");
    assertThat(running()).isEqualTo("n1=web:1");

    report(PRESENT, "n2");
    assertThat(running()).isEqualTo("n2=web:2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"stop-first", "start-first"})
  void an_update_takes_its_tasks_from_a_node_without_room(String order) {
    update(web(6, "pause").updating(config -> config.withOrder(order)));
    Node full = world.node("n1");
    Optional<Impairment> fault =
        Optional.of(Impairment.NONE.withDisk(Optional.of(DiskShortage.FULL)));
    world.change(
        draft -> draft.put(full.withBookkeeping(full.bookkeeping().withImpairment(fault))));

    report(PullReport.State.STALLED, "n1");
    report(PRESENT, "n2", "n3");
    world.pass(50);

    assertThat(world.status("web")).isEqualTo("completed: update completed");
    assertThat(running()).isEqualTo("n2=web:2 n2=web:2 n2=web:2 n3=web:2 n3=web:2 n3=web:2");
  }

  @Test
  void an_update_that_continues_tries_the_other_nodes() {
    world = new PolicyWorld(Clusters.node("n4"), Clusters.node("n5"));
    update(web(1, "continue"));

    List.of("n1", "n2", "n3", "n4").forEach(node -> report(MISSING, node));
    assertThat(running()).isEqualTo("n1=web:1");

    report(PRESENT, "n5");
    assertThat(running()).isEqualTo("n5=web:2");
  }

  @Test
  void it_fails_the_deploy_if_there_is_none_and_goes_on_once_the_image_is_pushed() {
    update(web(1, "continue").constraints("node.hostname==n1"));
    report(MISSING, "n1");
    assertThat(orders()).isEmpty();
    assertThat(new ServiceRollout(world.state(), world.stored("web"), 0).progress().state())
        .isEqualTo(Rollout.FAILED);

    world.pass(5);
    report(PRESENT, "n1");

    assertThat(running()).isEqualTo("n1=web:2");
  }

  @Test
  void a_slot_fails_once_on_however_many_nodes() {
    update(service("web").replicas(1).updating(config -> config.withMaxFailureRatio(1.0)));

    List.of("n1", "n2", "n3").forEach(node -> report(MISSING, node));

    assertThat(world.status("web")).startsWith("updating");
  }

  @ParameterizedTest
  @EnumSource(names = {"PRESENT", "MISSING"})
  void a_held_update_pulls_and_asks_again_when_it_is_released_much_later(PullReport.State old) {
    update(
        spec(web(1, "pause").image("web:1")),
        spec(web(1, "pause").image("web:2"), "depends-on=db"));
    PullOrder first = orders().get("n1");
    report(old, "n1");
    world.pass(120);

    world.deploy(spec(service("db").replicas(1)));
    world.pass(20);
    report("n1", first, old);
    world.pass(5);
    assertThat(world.status("web")).isEqualTo("updating: update in progress");
    assertThat(running()).isEqualTo("n1=web:1");

    report(PRESENT, "n1");
    assertThat(running()).isEqualTo("n1=web:2");
  }

  @Test
  void a_new_leader_asks_again_and_waits_for_the_agents() {
    update(web(1, "pause"));
    settled = false;
    world.newLeader(Duration.ZERO);

    report(PRESENT, "n1");
    assertThat(running()).isEqualTo("n1=web:1");

    settled = true;
    pulls.onNodesChanged();
    world.pass(3);
    assertThat(running()).isEqualTo("n1=web:2");
  }

  @Test
  void twenty_nodes_pull_at_a_time_without_the_stalled_and_the_lost() {
    world =
        new PolicyWorld(
            IntStream.range(10, 40)
                .mapToObj(n -> Clusters.node("m" + n))
                .toArray(Clusters.Part[]::new));
    update(service("web").global());
    assertThat(orders()).hasSize(20).doesNotContainKey("m30");

    report(STALLED, "m10");
    world.set("m11", NodeState.DOWN);

    assertThat(orders()).hasSize(21).containsKeys("m10", "m30", "m31");
  }

  @Test
  void a_digest_that_runs_there_needs_no_pull() {
    ServiceFixture web = web(1, "pause").image("web@sha256:" + "a".repeat(64));

    update(spec(web), spec(web.stopGrace(Duration.ofSeconds(3))));

    assertThat(world.status("web")).startsWith("completed");
  }

  @Test
  void a_task_that_crashes_meanwhile_restarts_as_the_old_release() {
    update(web(1, "continue").constraints("node.hostname==n1"));
    report(MISSING, "n1");

    world.end(world.running("web"), TaskState.FAILED);
    world.pass(10);

    assertThat(running()).isEqualTo("n1=web:1");
  }

  @Test
  void a_lost_target_is_replaced_by_another() {
    update(web(1, "pause").port("host", 80));

    silent = Set.of(world.node("n2").id());
    world.pass(10);

    assertThat(orders()).containsKey("n3");
  }

  @Test
  void the_next_update_returns_to_the_node_that_lacked_the_image() {
    update(web(1, "pause"));
    report(MISSING, "n1");

    world.deploy(
        spec(service("other").replicas(1).constraints("node.hostname==n1")),
        spec(web(1, "rollback").image("web:2")));
    report(PRESENT, "n1");

    assertThat(running()).isEqualTo("n1=web:2");
  }

  @Test
  void a_task_without_room_may_get_any_node_that_is_freed() {
    update(web(2, "pause").port("host", 80).updating(config -> config.withParallelism(2L)));

    report(PRESENT, "n2", "n3");

    world.pass(5);
    assertThat(running()).isEqualTo("n2=web:2 n3=web:2");
  }

  @Test
  void a_renewed_login_is_ordered() {
    update(web(1, "pause"));

    world.change(
        draft -> StackService.renewLogin(draft, world.stored("web"), Optional.of("fresh")));

    assertThat(orders().get("n1").logins()).containsExactly("fresh");
  }

  @Test
  void a_node_that_missed_the_update_of_a_global_service_also_pulls_first() {
    update(service("web").global());
    world.set("n3", Availability.PAUSE);
    report(PRESENT, "n1", "n2");
    world.pass(10);

    world.set("n3", Availability.ACTIVE);
    report(MISSING, "n3");
    assertThat(running()).endsWith("n3=web:1");
    assertThat(world.status("web")).endsWith("on n3, which tries again: No such image");

    world.pass(5);
    report(PRESENT, "n3");
    assertThat(running()).endsWith("n3=web:2");
    assertThat(world.status("web")).isEqualTo("completed: update completed");
  }

  /** Docker's CLI 20.10 fails if a rollback completes before it has seen the tasks. */
  @Test
  void a_rollback_after_a_missing_image_lasts_the_monitor_period() {
    update(web(1, "pause"));
    report(MISSING, "n1");

    world.rollBack("web");
    assertThat(world.status("web")).startsWith("rollback_started");

    world.pass(5);
    assertThat(world.status("web")).startsWith("rollback_completed");
  }

  @Test
  void a_node_that_the_new_constraints_exclude_gets_no_order_and_so_no_login() {
    update(
        spec(web(1, "pause").image("web:1")),
        spec(web(1, "pause").image("web:2").constraints("node.labels.trusted==yes")));

    assertThat(orders()).isEmpty();
  }
}
