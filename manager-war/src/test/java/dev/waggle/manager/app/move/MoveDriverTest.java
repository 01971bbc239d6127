package dev.waggle.manager.app.move;

import static dev.waggle.manager.app.move.MoveWorld.using;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.data.move.MoveChange;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.service.OneOffCommands;
import dev.waggle.manager.core.deciders.orchestrator.MoveFence;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.membership.cluster.RoleCommands;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.model.stack.RunRequestBuilder;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.RaftMembership;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever fails, the database runs again on the node with its data. */
class MoveDriverTest {
  private static final ServiceSpec DB =
      spec(using(service("db").restart("none"), "data"), "volumes=pinned");
  private final MoveWorld swarm = new MoveWorld();
  private final PolicyWorld world = swarm.world;

  MoveDriverTest() {
    swarm.run(DB);
  }

  private enum Fault {
    ERROR,
    TIMEOUT,
    INTERRUPT,
    DEATH,
    NEW_LEADER,
    NO_LEADER
  }

  private static final class Death extends Error {
    private static final long serialVersionUID = 1L;
  }

  static Stream<Arguments> faults() {
    return Stream.of(
            "Check",
            "Measuring",
            "Begin",
            "Begin answered",
            "Renew",
            "Stopping db",
            "Copying",
            "Comparing",
            "Installing",
            "Commit",
            "Commit answered")
        .flatMap(step -> Stream.of(Fault.values()).map(fault -> Arguments.of(step, fault)));
  }

  private void inject(Fault fault) {
    switch (fault) {
      case ERROR -> throw new RejectedException(Rejection.system("the disk is full"));
      case TIMEOUT -> throw new RejectedException(LeaderErrors.DEADLINE);
      case INTERRUPT -> Thread.currentThread().interrupt();
      case DEATH -> throw new Death();
      case NEW_LEADER -> world.newLeader(Duration.ZERO);
      case NO_LEADER -> swarm.hasLeader = false;
    }
  }

  private void assertRunsOn(String node) {
    swarm.run();
    assertThat(world.nodesOf("db")).containsExactly(node);
    assertThat(
            world.state().nodes().stream()
                .filter(one -> NodePins.has(one, "data"))
                .map(Node::hostname))
        .containsExactly(node);
    assertThat(swarm.disks.of(node)).containsKey("data");
    assertThat(swarm.staged).isZero();
  }

  private void assertTakenBack(String why) {
    assertThatThrownBy(() -> swarm.move("data", "n2"))
        .hasMessageContainingAll(why, "The data stays on n1");
    assertRunsOn("n1");
  }

  @ParameterizedTest
  @MethodSource("faults")
  void after_a_fault_the_same_command_finishes(String step, Fault fault) {
    swarm.at(step, () -> inject(fault));
    try {
      swarm.move("data", "n2");
      assertRunsOn("n2");
    } catch (RejectedException | IllegalStateException | Death _) {
      assertThat(fault).isNotEqualTo(Fault.NEW_LEADER);
    }
    Thread.interrupted();
    assertThat(swarm.steps).contains(step);
    if (fault == Fault.DEATH || fault == Fault.NO_LEADER || step.equals("Begin answered")) {
      world.pass(MoveFence.LEASE.toSeconds());
    }
    assertRunsOn(swarm.steps.contains("Commit answered") ? "n2" : "n1");

    swarm.hasLeader = true;
    swarm.move("data", "n2");
    assertRunsOn("n2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Begin answered", "Commit answered"})
  void a_lost_answer_is_no_failure(String step) {
    swarm.at(step, () -> inject(Fault.TIMEOUT));
    assertThat(swarm.move("data", "n2").services()).containsExactly("db");
    assertThat(swarm.move("data", "n2").items()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Comparing", "Commit"})
  void a_driver_that_was_frozen_cannot_go_on(String step) {
    swarm.at(step, () -> world.pass(40));
    assertTakenBack("expired");
    assertThat(swarm.copied.isEmpty()).isEqualTo(step.equals("Comparing"));
  }

  @Test
  void the_same_command_takes_over_and_others_are_refused() {
    swarm.run(spec(using(service("other"), "more"), "volumes=pinned"));
    swarm.at(
        "Comparing",
        () -> {
          Map.of("n1", "data", "n3", "data", "n2", "more")
              .forEach((node, name) ->
                  assertThatThrownBy(() -> swarm.move(name, node))
                      .hasMessageStartingWith("n1 is moving volume data to n2"));
          swarm.move("data", "n2");
        });
    assertThatThrownBy(() -> swarm.move("data", "n2")).hasMessageContaining("taken it over");
    assertThat(swarm.copied).containsExactly("data");
    assertRunsOn("n2");
  }

  @Test
  void a_task_on_a_lost_node_has_not_stopped() {
    swarm.at("Stopping db", () -> world.set("n1", NodeState.DOWN));
    swarm.at("TakeBack answered", () -> world.set("n1", NodeState.READY));
    assertTakenBack("n1 is Down");
    assertThat(swarm.steps).doesNotContain("Copying");
  }

  @Test
  void a_task_that_outlasts_its_grace_by_ten_minutes_ends_it() {
    swarm.run(
        spec(using(service("db").stopGrace(Duration.ofMinutes(20)), "data"), "volumes=pinned"));
    swarm.at("Stopping db", () -> swarm.isStuck = true);
    assertTakenBack("db did not stop");
    assertThat(swarm.stuckMinutes).isEqualTo(31);
  }

  @Test
  void a_removed_target_ends_it() {
    swarm.at("Commit", () -> world.submit(NodeCommands.remove("n2", true)));
    assertTakenBack("n2 was removed");
  }

  @Test
  void a_deploy_that_ties_more_data_ends_it() {
    swarm.run(spec(using(service("other"), "more"), "volumes=pinned"));
    swarm.at("Commit", () -> world.deploy(spec(using(service("both"), "data", "more"))));
    assertTakenBack("have changed");
  }

  @Test
  void a_removed_pin_ends_it() {
    swarm.at("Commit", () -> world.label("n1", Map.of()));
    assertThatThrownBy(() -> swarm.move("data", "n2")).hasMessageContaining("have changed");
    assertThat(swarm.pinsOf("n2")).isEmpty();
  }

  @Test
  void a_restore_or_a_forced_new_cluster_ends_it() {
    swarm.at(
        "Commit",
        () ->
            world.submit(
                RoleCommands.forceNewEpoch(
                    world.node("n3").id(),
                    2,
                    "10.0.0.3:2377",
                    new RaftMembership.Voter("n3.1", "10.0.0.3:2378"))));
    assertTakenBack("expired");
  }

  @Test
  void an_update_during_the_move_completes_on_the_target() {
    swarm.at("Copying", () -> world.force("db"));
    swarm.move("data", "n2");
    assertRunsOn("n2");
    assertThat(world.status("db")).startsWith("completed");
  }

  @Test
  void a_move_that_ended_between_two_renewals_installs_nothing() {
    swarm.at(
        "Staged",
        () -> swarm.submit(new MoveChange.TakeBack(world.node("n1").move().orElseThrow().id())));
    assertTakenBack("expired");
    assertThat(swarm.copied).isEmpty();
  }

  @Test
  void a_rollback_during_the_move_completes_on_the_target() {
    world.force("db");
    swarm.run();
    swarm.at("Copying", () -> world.rollBack("db"));
    swarm.at("Commit", () -> assertThat(world.running("db")).isEmpty());
    swarm.move("data", "n2");
    assertRunsOn("n2");
    assertThat(world.status("db")).startsWith("rollback_completed");
  }

  @Test
  void a_one_off_run_waits_and_starts_on_the_target() {
    RunRequest dump =
        RunRequestBuilder.builder()
            .service("db")
            .command(List.of("dump"))
            .entrypoint(List.of())
            .env(List.of())
            .build();
    swarm.at(
        "Installing",
        () -> {
          world.submit(OneOffCommands.create("once", dump, Optional.empty()));
          world.pass(5);
          assertThat(world.waits("once")).singleElement().asString().contains("which moves");
        });
    swarm.move("data", "n2");
    world.submit(OneOffCommands.start("once", world.tasks("once").getFirst().id().value()));
    assertRunsOn("n2");
    assertThat(world.nodesOf("once")).containsExactly("n2");
  }

  @Test
  void the_stop_costs_no_attempt() {
    swarm.run(spec(using(service("app").image("app:1").maxAttempts(1), "data")));
    swarm.move("data", "n2");
    world.end(world.running("app"), TaskState.FAILED);
    swarm.run();
    assertThat(world.nodesOf("app")).containsExactly("n2");
  }

  @Test
  void the_stop_fails_no_update() {
    world.force("db");
    world.pass(2);
    swarm.move("data", "n2");
    assertRunsOn("n2");
    assertThat(world.status("db")).startsWith("completed");
  }

  @Test
  void a_job_finishes_first_and_the_next_run_waits() {
    swarm.run(spec(using(service("backup").job(1, 1), "data"), "cron=* * * * *"));
    world.pass(60);
    swarm.at(
        "Waiting for the end of backup",
        () -> {
          assertThat(world.running("db")).hasSize(1);
          world.end(world.running("backup"), TaskState.COMPLETE);
        });
    swarm.at(
        "Commit",
        () ->
            assertThat(world.waits("backup"))
                .containsExactly("waits for volume data, which moves from n1 to n2"));
    swarm.move("data", "n2");
    assertThat(swarm.steps).contains("Waiting for the end of backup");
    assertThat(world.nodesOf("backup")).containsExactly("n2");
  }

  @Test
  void a_verification_gives_way_and_begins_again() {
    swarm.run(
        spec(using(service("backup").job(1, 1), "data"), "cron=manual", "cron.verify=* * * * *"));
    world.force("backup");
    world.pass(2);
    world.end(world.running("backup"), TaskState.COMPLETE);
    world.pass(63);
    assertThat(world.nodesOf("backup-run-verifier")).containsExactly("n1");
    swarm.move("data", "n2");
    assertThat(swarm.steps).noneMatch(step -> step.startsWith("Waiting for the end"));
    assertThat(world.nodesOf("backup-run-verifier")).containsExactly("n2");
    assertThat(world.stored("backup").failedVerification()).isEmpty();
  }

  @Test
  void services_with_their_own_copies_pause_on_both_nodes() {
    swarm.run(
        spec(using(service("all").global().restart("none"), "data")),
        spec(using(service("web").replicas(3), "data"), "volumes=per-node"));
    swarm.at(
        "Commit",
        () -> assertThat(List.of("all", "web")).map(world::nodesOf).containsOnly(List.of("n3")));
    assertThat(swarm.move("data", "n2").notes())
        .hasSize(2)
        .allMatch(note -> note.contains("follows no pin"));
    assertThat(List.of("all", "web")).map(world::nodesOf).containsOnly(List.of("n1", "n2", "n3"));
  }

  @Test
  void the_users_start_in_their_order() {
    swarm.run(spec(using(service("app").image("app:1"), "data"), "depends-on=db"));
    swarm.at(
        "Commit answered",
        () -> assertThat(world.waits("app")).singleElement().asString().startsWith("waits for db"));
    swarm.move("data", "n2");
    assertThat(world.nodesOf("app")).containsExactly("n2");
  }

  @Test
  void info_and_history_show_it() {
    swarm.at(
        "Commit",
        () ->
            assertThat(world.warnings())
                .containsExactly(
                    "WARNING: Service db: it waits for volume data, which moves from n1 to n2"));
    swarm.move("data", "n2");
    assertThat(world.newestFirst())
        .toIterable()
        .map(row -> row.facts().message().orElse(""))
        .containsSubsequence(
            "the move of volume data to n2 ended", "the move of volume data to n2 began");
  }
}
