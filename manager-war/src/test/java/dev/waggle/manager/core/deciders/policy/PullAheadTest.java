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
import dev.waggle.manager.core.deciders.stack.ServiceRollout;
import dev.waggle.manager.core.deciders.update.ImagePulls;
import dev.waggle.model.meta.Feature;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Rollout;
import dev.waggle.protocol.PullOrder;
import dev.waggle.protocol.PullReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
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
  private long format = Feature.newestFormat();
  private final ImagePulls pulls = new ImagePulls(node -> world.answers(node), any -> settled);

  /** Runs the first spec, and begins the update to the second. */
  private void update(ServiceSpec from, ServiceSpec to) {
    world.pullAhead(pulls);
    world.change(
        draft ->
            world
                .state()
                .nodes()
                .forEach(
                    node ->
                        draft.put(
                            node.withBookkeeping(
                                node.bookkeeping().withReadsFormat(OptionalLong.of(format))))));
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
        .orders(world.state(), service -> List.of())
        .forEach(
            (node, orders) ->
                byName.put(OpenMove.nodeName(world.state(), Optional.of(node)), orders.get(0)));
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
        .map(
            task ->
                OpenMove.nodeName(world.state(), task.nodeId())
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
  }

  @Test
  void the_node_of_the_replacement_needs_the_image() {
    update(web(1, "pause").port("host", 80));

    report(PRESENT, "n1");
    assertThat(running()).isEqualTo("n1=web:1");

    report(PRESENT, "n2");
    assertThat(running()).isEqualTo("n2=web:2");
  }

  @Test
  void an_update_that_continues_tries_another_node() {
    update(web(1, "continue"));

    report(MISSING, "n1");
    assertThat(running()).isEqualTo("n1=web:1");

    report(PRESENT, "n2");
    assertThat(running()).isEqualTo("n2=web:2");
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
  void an_older_node_is_not_waited_for() {
    format = 5;

    update(web(1, "pause"));

    assertThat(running()).isEqualTo("n1=web:2");
  }
}
