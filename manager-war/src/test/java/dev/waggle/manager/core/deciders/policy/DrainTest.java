package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static dev.waggle.manager.core.deciders.policy.Specs.startingFirst;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.spec.Availability;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class DrainTest {
  private final PolicyWorld world = new PolicyWorld();

  private void drainOnlyTaskOf(ServiceFixture web) {
    world.deploy(spec(web.replicas(1)));
    world.pass(2);
    world.hang(_ -> true);
    world.set("n1", Availability.DRAIN);
  }

  @Test
  void start_first_keeps_the_old_task_until_the_new_one_runs_and_needs_no_label() {
    drainOnlyTaskOf(startingFirst(service("web")));
    world.pass(30);
    assertThat(world.nodesOf("web")).containsExactly("n1");

    world.hang(_ -> false);
    world.pass(1);
    assertThat(world.nodesOf("web")).containsExactly("n2");
    assertThat(world.state().servicesWithPolicies()).isEmpty();
  }

  @Test
  void stop_first_stops_at_once() {
    drainOnlyTaskOf(service("web"));
    assertThat(world.running("web")).isEmpty();
  }

  @Test
  void the_old_task_stops_after_two_minutes_whoever_leads() {
    drainOnlyTaskOf(startingFirst(service("web")));
    world.pass(119);
    world.newLeader(Duration.ZERO);
    assertThat(world.running("web")).hasSize(1);
    world.pass(1);
    assertThat(world.running("web")).isEmpty();
    assertThat(world.tasks("web")).filteredOn(DesiredState::isWanted).hasSize(1);
  }

  @Test
  void without_another_node_it_stops_at_once() {
    drainOnlyTaskOf(startingFirst(service("web").constraints("node.hostname==n1")));
    assertThat(world.running("web")).isEmpty();
    assertThat(world.waits("web")).singleElement().asString().startsWith("no suitable node");
  }

  @Test
  void a_node_that_is_active_again_keeps_its_task() {
    drainOnlyTaskOf(startingFirst(service("web")));
    world.set("n1", Availability.ACTIVE);
    world.pass(200);
    assertThat(world.tasks("web")).hasSize(1).isEqualTo(world.running("web"));
  }

  @Test
  void an_update_meanwhile_lets_the_move_end_first() {
    drainOnlyTaskOf(startingFirst(service("web").image("web:1")));
    world.deploy(spec(startingFirst(service("web").replicas(1).image("web:2"))));
    assertThat(world.nodesOf("web")).containsExactly("n1");
    world.hang(_ -> false);
    world.pass(20);
    assertThat(world.starts()).containsExactly("web:1", "web:1", "web:2");
  }

  @Test
  void draining_the_new_node_too_keeps_the_old_task() {
    drainOnlyTaskOf(startingFirst(service("web")));
    world.set("n2", Availability.DRAIN);
    assertThat(world.nodesOf("web")).containsExactly("n1");
    world.hang(_ -> false);
    world.pass(1);
    assertThat(world.nodesOf("web")).containsExactly("n3");
  }

  @Test
  void an_update_that_has_replaced_other_tasks_still_lets_a_move_end() {
    world.deploy(spec(startingFirst(service("web").replicas(3).image("web:1"))));
    world.pass(2);
    world.hang(task -> task.runningMove().isPresent());
    world.set("n1", Availability.DRAIN);

    world.deploy(spec(startingFirst(service("web").replicas(3).image("web:2"))));
    world.pass(10);

    assertThat(world.nodesOf("web")).hasSize(3).contains("n1");
  }
}
