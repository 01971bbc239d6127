package dev.waggle.manager.core.commands.stack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.data.deploy.Specs;
import dev.waggle.manager.core.commands.data.move.MoveChange;
import dev.waggle.manager.core.commands.data.move.MovePlan;
import dev.waggle.manager.core.commands.data.reset.DataReset;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.Impairment;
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
    assertThat(shop.status().services().getFirst().text())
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

  private String updateMessage() {
    return world.stored(PG).updateStatus().orElseThrow().message();
  }

  @Test
  void the_status_of_an_update_says_why_it_waits_and_only_then() {
    deploy(FILE);
    String away = nodeOf(3);
    world.set(away, NodeState.DOWN);
    shop.deploy(FILE.replace("pg:1", "pg:2"));
    world.pass(30);
    assertThat(updateMessage())
        .isEqualTo(
            "update in progress; waiting, because shop_pg.3 is unavailable, and dev.waggle.max-unavailable is 1");

    world.hang(_ -> true);
    world.set(away, NodeState.READY);
    world.pass(5);
    assertThat(updateMessage()).isEqualTo("update in progress");
  }

  @Test
  void an_update_that_starts_first_does_not_wait_and_so_holds_its_dependants() {
    String file =
        """
        services:
          pg: {image: 'pg:1', deploy: {%s replicas: 3, update_config: {order: start-first}}}
          web: {image: 'web:1', depends_on: [pg]}
        """
            .formatted(LIMIT);
    deploy(file);
    setEngineUnreachable(nodeOf(3), true);
    world.hang(task -> task.serviceId().orElseThrow().equals(world.stored(PG).id()));
    shop.deploy(file.replace(":1", ":2"));
    world.pass(30);
    assertThat(world.starts()).doesNotContain("web:2");
    assertThat(shop.status().services().getFirst().text()).doesNotContain("max-unavailable");
  }

  @Test
  void a_lost_machine_releases_no_dependant_of_a_spec_that_is_held() {
    String file =
        FILE.replace("image: pg:1", "image: pg:1\n    depends_on: [first]")
            .replace("services:", "services:\n  first: {image: 'first:1'}");
    deploy(file);
    world.set(nodeOf(3), NodeState.DOWN);
    world.pass(30);
    world.hang(task -> task.serviceId().orElseThrow().equals(world.stored("shop_first").id()));
    shop.deploy(file.replace(":1", ":2"));
    world.pass(60);
    assertThat(world.stored(PG).hold()).isPresent();
    assertThat(world.starts()).doesNotContain("web:2");
  }

  @Test
  void a_lost_machine_releases_no_dependant_of_an_update_that_has_failed() {
    String file = FILE.replace("parallelism: 0", "failure_action: pause");
    deploy(file);
    world.hang(task -> task.serviceId().orElseThrow().equals(world.stored(PG).id()));
    shop.deploy(file.replace(":1", ":2"));
    world.pass(10);
    world.end(
        world.tasks(PG).stream().filter(task -> task.state() == TaskState.ASSIGNED).toList(),
        TaskState.FAILED);
    world.pass(10);
    assertThat(world.stored(PG).isUpdatePaused()).isTrue();
    world.set(nodeOf(world.running(PG).getFirst().slot()), NodeState.DOWN);
    world.pass(60);
    assertThat(world.starts()).doesNotContain("web:2");
  }

  @Test
  void a_node_in_doubt_is_drained_of_more_replicas_than_the_limit_one_at_a_time() {
    deploy("services: {pg: {image: 'pg:1', deploy: {%s replicas: 6}}}".formatted(LIMIT));
    String sick = nodeOf(1);
    setEngineUnreachable(sick, true);
    world.set(sick, Availability.DRAIN);
    assertThat(pass(120)).isEqualTo(5);
    assertThat(world.nodesOf(PG)).hasSize(6).doesNotContain(sick);
  }

  @Test
  void no_advice_says_that_replicas_go_on_when_none_is_left() {
    deploy(FILE);
    List.of("n1", "n2", "n3").forEach(node -> world.set(node, NodeState.DOWN));
    world.pass(30);
    assertThat(world.warnings())
        .anyMatch(text -> text.contains("volume recover"))
        .noneMatch(text -> text.contains("Its other replicas go on."));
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
    assertThat(world.warnings().getFirst())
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
    world.hang(_ -> true);
    List.of(nodeOf(1), nodeOf(2)).forEach(node -> world.set(node, Availability.DRAIN));
    assertThat(pass(300)).isEqualTo(2);
    world.hang(_ -> false);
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

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_move_counts_in_the_round_in_which_it_begins(boolean isDrain) {
    deploy(FILE.replace("max_replicas_per_node: 1", ""));
    String other = nodeOf(1);
    MoveChange begin =
        new MoveChange.Begin(
            List.of("shop_pg-2"), world.node(nodeOf(2)).id(), world.node(nodeOf(3)).id());
    ServiceSpec spec = world.stored(PG).spec();
    TaskSpec task = spec.taskTemplateOrEmpty();
    Command<?> work =
        isDrain
            ? NodeCommands.setAvailability(other, Availability.DRAIN, Optional.empty())
            : world.write(
                spec.withTaskTemplate(
                    task.withContainerSpec(task.containerOrEmpty().withImage("pg:2"))));
    world.change(draft -> {
      assertThat(begin.decide(draft, world.now()).orThrow()).isNotEmpty();
      work.decide(draft, world.now()).orThrow();
    });
    assertThat(pass(10)).isEqualTo(2);
  }

  @Test
  void a_move_that_can_never_keep_the_limit_says_what_to_do() {
    deploy(
        FILE.replace("max_replicas_per_node: 1", "")
            .replace("labels: {", "labels: {dev.waggle.volumes: pinned, ")
            .replace("{name: '{{.Service.Name}}-{{.Task.Slot}}'}", "{}"));
    String target = nodeOf(1).equals("n1") ? "n2" : "n1";
    assertThat(MovePlan.of(world.state(), "shop_pg", target).orThrow().limitWait().orElseThrow())
        .endsWith("It stops 3 replicas together: raise the label, or stop the service");
  }

  private void setEngineUnreachable(String name, boolean isEngineUnreachable) {
    Node node = world.node(name);
    Optional<Impairment> fault =
        Optional.of(Impairment.NONE.withEngineUnreachable(isEngineUnreachable));
    world.change(
        draft -> draft.put(node.withBookkeeping(node.bookkeeping().withImpairment(fault))));
  }

  @Test
  void a_drain_waits_for_a_replica_whose_engine_does_not_answer() {
    deploy(FILE);
    String engineUnreachable = nodeOf(1);
    String drained = nodeOf(2);
    setEngineUnreachable(engineUnreachable, true);
    world.set(drained, Availability.DRAIN);
    assertThat(pass(60)).isEqualTo(3);
    assertThat(world.warnings())
        .anyMatch(text -> text.contains("the drain of " + drained + " waits, because shop_pg.1"));

    setEngineUnreachable(engineUnreachable, false);
    assertThat(serving()).isEqualTo(2);
  }

  @Test
  void an_update_stops_no_replica_while_two_are_in_doubt() {
    deploy(FILE);
    List<String> silent = List.of(nodeOf(2), nodeOf(3));
    silent.forEach(node -> world.set(node, NodeState.DISCONNECTED));
    shop.deploy(FILE.replace(":1", ":2"));
    assertThat(pass(60)).isEqualTo(3);
    assertThat(world.starts()).contains("web:2");
    assertThat(shop.status().services().getFirst().text()).startsWith("the update waits, because");

    silent.forEach(node -> world.set(node, NodeState.READY));
    assertThat(pass(60)).isEqualTo(2);
    shop.converge();
  }

  @Test
  void an_old_task_of_a_paused_update_stops_when_the_doubt_ends() {
    String file =
        "services: {pg: {image: 'pg:1', deploy: {%s replicas: 3, update_config: {order: start-first, failure_action: pause}}}}"
            .formatted(LIMIT);
    deploy(file);
    world.hang(_ -> true);
    shop.deploy(file.replace("pg:1", "pg:2"));
    world.pass(2);
    world.end(
        world.tasks(PG).stream().filter(task -> task.state() == TaskState.ASSIGNED).toList(),
        TaskState.FAILED);
    world.pass(30);
    List<String> nodes = List.of("n1", "n2", "n3");
    nodes.forEach(node -> setEngineUnreachable(node, true));
    world.hang(_ -> false);
    world.pass(10);
    assertThat(serving()).isEqualTo(4);
    nodes.forEach(node -> setEngineUnreachable(node, false));
    assertThat(serving()).isEqualTo(3);
  }

  @Test
  void a_release_that_fits_nowhere_holds_its_dependants() {
    String file =
        """
        services:
          pg: {image: 'pg:1', deploy: {%s replicas: 3}}
          web: {image: 'web:1', depends_on: [pg]}
        """
            .formatted(LIMIT);
    deploy(file);
    shop.deploy(
        file.replace(":1", ":2")
            .replace("replicas: 3", "replicas: 3, placement: {constraints: [node.labels.a==b]}"));
    assertThat(pass(60)).isEqualTo(2);
    assertThat(world.starts()).doesNotContain("web:2");
  }

  @Test
  void the_forecast_knows_the_limit() {
    deploy(FILE);
    assertThat(
            world
                .forecast()
                .plan(shop.command("shop", shop.request(FILE.replace("pg:1", "pg:2"))))
                .summary())
        .contains("3 tasks are replaced, one at a time.");
  }

  @Test
  void the_preview_of_a_drain_says_that_it_would_wait() {
    deploy(FILE);
    String second = nodeOf(2);
    world.set(nodeOf(1), Availability.DRAIN);
    world.pass(30);
    assertThat(
            world
                .forecast()
                .plan(NodeCommands.setAvailability(second, Availability.DRAIN, Optional.empty()))
                .warnings())
        .anyMatch(text -> text.contains("the drain of " + second + " waits, because shop_pg.1"));
  }

  @Test
  void without_the_label_a_lost_replica_is_not_advised_to_start_empty_only() {
    deploy(FILE.replace(LIMIT, ""));
    world.set(nodeOf(1), NodeState.DOWN);
    world.pass(30);
    assertThat(world.warnings()).singleElement().asString().contains("If its machine joins again");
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
    assertThat(DataReset.plan(world.state(), "shop_pg-1").ofMember()).isTrue();
  }

  @Test
  void a_member_that_is_reset_starts_on_the_machine_that_replaces_its_own() {
    deploy(FILE);
    String lost = nodeOf(1);
    world.set(lost, NodeState.DOWN);
    world.pass(30);
    world.submit(DataReset.command("shop_pg-1", world.node(lost).key()));
    world.submit(NodeCommands.remove(lost, false));
    assertThat(pass(30)).isEqualTo(2);

    Node fresh = Clusters.node("n4").build();
    var network = world.node(nodeOf(2)).bookkeeping().network();
    world.change(
        draft -> draft.put(fresh.withBookkeeping(fresh.bookkeeping().withNetwork(network))));
    shop.disks.settle(world);
    world.pass(60);
    assertThat(nodeOf(1)).isEqualTo("n4");
    assertThat(world.warnings()).isEmpty();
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
