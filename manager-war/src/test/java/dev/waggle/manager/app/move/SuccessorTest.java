package dev.waggle.manager.app.move;

import static dev.waggle.manager.app.move.MoveWorld.using;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.commands.image.ImageCommands;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.image.ImageAccess;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.deciders.stack.ServiceRollout;
import dev.waggle.manager.core.deciders.update.Successors;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.slot.DesiredState;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Rollout;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.PullReport;
import dev.waggle.testing.TestImages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An update or a move stops a task with data only when its successor can start. */
class SuccessorTest {
  private final MoveWorld swarm = new MoveWorld();
  private final PolicyWorld world = swarm.world;
  private final long cpus = world.node("n1").description().resources().nanoCpus().orElseThrow();

  private static ServiceFixture db() {
    return using(service("db").image("db:1"), "data");
  }

  private static ServiceSpec pinned(ServiceFixture service) {
    return spec(service, "volumes=pinned");
  }

  private static ServiceFixture on(String node, ServiceFixture service) {
    return service.constraints("node.hostname==" + node);
  }

  private Rollout rollout() {
    return new ServiceRollout(world.state(), world.stored("db"), 0).progress().state();
  }

  private void assertPauses(Runnable update, String... why) {
    List<Task> before = world.running("db");
    update.run();
    assertThat(rollout()).isEqualTo(Rollout.FAILED);
    swarm.run();
    assertThat(world.running("db")).isNotEmpty().isEqualTo(before);
    assertThat(world.status("db")).contains("paused").contains(why);
  }

  private void assertCompletesOn(String... nodes) {
    swarm.pause();
    swarm.run();
    swarm.run();
    assertThat(world.nodesOf("db")).containsExactly(nodes);
    assertThat(world.status("db")).startsWith("completed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pause", "rollback", "continue"})
  void a_constraint_that_excludes_the_data_fails_until_the_move(String action) {
    ServiceFixture db = db().updating(config -> config.withFailureAction(action));
    swarm.run(pinned(on("n1", db)));
    assertPauses(
        () -> world.deploy(pinned(on("n2", db.image("db:2")))),
        "n1 has volume data",
        "node.hostname",
        "waggle volume move data NODE");
    swarm.missingImages.add("db:1");
    assertThatThrownBy(() -> swarm.move("data", "n3")).hasMessageContaining("cannot run on n3");
    swarm.move("data", "n2");
    assertCompletesOn("n2");
    assertThat(world.starts()).containsExactly("db:1", "db:2");
  }

  @Test
  void the_old_spec_serves_through_a_crash_and_a_failed_move() {
    swarm.run(pinned(on("n1", db())));
    swarm.run(pinned(on("n2", db())));
    world.end(world.running("db"), TaskState.FAILED);
    swarm.run();
    assertThat(world.nodesOf("db")).containsExactly("n1");
    swarm.at("Staged", () -> swarm.missingImages.add("db:1"));
    assertThatThrownBy(() -> swarm.move("data", "n2"))
        .hasMessageContainingAll("n2 cannot get the image of db", "The data stays on n1");
    swarm.run();
    assertThat(world.nodesOf("db")).containsExactly("n1");
  }

  @Test
  void a_rollback_does_not_follow_the_old_constraint_away_from_the_data() {
    swarm.run(pinned(on("n1", db())));
    swarm.run(pinned(db()));
    swarm.move("data", "n2");
    assertPauses(() -> world.rollBack("db"), "rollback paused", "n2 has volume data");
  }

  @Test
  void the_node_needs_room_but_the_old_task_takes_none() {
    swarm.run(pinned(db().reserve(cpus / 2, 0).port("host", 5432)));
    swarm.run(spec(on("n1", service("web").reserve(cpus / 4, 0).port("host", 80))));
    world.deploy(pinned(db().reserve(cpus * 3 / 4, 0).port("host", 5432)));
    assertCompletesOn("n1");
    assertPauses(() -> world.deploy(pinned(db().reserve(cpus, 0))), "CPU");
    assertPauses(() -> world.deploy(pinned(db().port("host", 80))), "80");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_successor_that_waits_for_the_stop_is_not_withdrawn(boolean needsPort) {
    ServiceFixture db = needsPort ? db().port("host", 5432) : db();
    swarm.run(pinned(db));
    world.deploy(pinned(db.image("db:2")), pinned(on("typo", db.image("db:3"))));
    swarm.run();
    assertThat(world.starts()).containsExactly("db:1", "db:2");
    assertThat(rollout()).isEqualTo(Rollout.FAILED);
  }

  @Test
  void a_first_task_that_never_ran_holds_nothing_up() {
    world.hang(_ -> true);
    world.deploy(pinned(on("n1", db())));
    swarm.disks.settle(world);
    Task stuck = world.tasks("db").getFirst();
    world.deploy(pinned(on("n2", db())));
    assertThat(world.state().tasks().get(stuck.id()).map(Task::desiredState))
        .contains(TaskState.SHUTDOWN);
  }

  @Test
  void successors_on_one_node_add_up() {
    ServiceFixture db = db().replicas(2).updating(config -> config.withParallelism(2L));
    swarm.run(pinned(db));
    assertPauses(() -> world.deploy(pinned(db.reserve(cpus * 3 / 5, 0))), "CPU");
  }

  @Test
  void two_services_may_swap_their_ports() {
    ServiceFixture other = using(service("other"), "more");
    swarm.run(pinned(db().port("host", 1)), pinned(other.port("host", 2)));
    world.change(draft ->
        List.of(pinned(db().port("host", 2)), pinned(other.port("host", 1)))
            .forEach(spec -> world.write(spec).decide(draft, world.now()).orThrow()));
    assertCompletesOn("n1");
  }

  @Test
  void a_paused_node_keeps_its_task_but_a_drain_or_a_scale_stops_it() {
    swarm.run(pinned(db()));
    world.set("n1", Availability.PAUSE);
    assertPauses(() -> world.force("db"), "availability pause");
    world.set("n1", Availability.DRAIN);
    swarm.run();
    assertThat(world.running("db")).isEmpty();
    world.set("n1", Availability.ACTIVE);
    swarm.run();
    assertPauses(() -> world.deploy(pinned(on("n2", db()))), "n1 has");
    world.scale("db", 0);
    swarm.run();
    assertThat(world.running("db")).isEmpty();
  }

  @Test
  void a_new_volume_that_a_lost_node_may_have_stops_nothing() {
    swarm.run(pinned(db()));
    world.set("n3", NodeState.DOWN);
    ServiceSpec more = pinned(using(db(), "data", "more"));
    assertPauses(() -> world.deploy(more), "volume more may be on n3", "volume.more=here");
    world.set("n3", NodeState.READY);
    world.deploy(more);
    assertCompletesOn("n1");
  }

  @Test
  void a_volume_that_a_duplicate_writes_stops_nothing() {
    swarm.run(pinned(on("n1", db())));
    swarm.run(pinned(on("n1", using(service("twin").image("db:1"), "more"))));
    ServiceSpec more = pinned(using(db(), "data", "more"));
    assertPauses(() -> world.deploy(more), "its twin twin writes to volume more");
    world.scale("twin", 0);
    world.deploy(more);
    assertCompletesOn("n1");
  }

  @Test
  void a_new_bind_is_looked_for_before_the_stop() {
    ServiceFixture db = db().image("db@sha256:" + "0".repeat(64));
    swarm.run(pinned(db));
    swarm.pullAhead();
    List<Task> before = world.running("db");
    world.deploy(pinned(using(db, "data", "/typo")));
    swarm.pause();
    assertThat(rollout()).isEqualTo(Rollout.FAILED);
    assertThat(world.running("db")).isEqualTo(before);
    world.deploy(pinned(using(db, "data", "/right")));
    assertCompletesOn("n1");
  }

  @ParameterizedTest
  @CsvSource({"db:typo, /right", "db:3, /typo"})
  void a_slot_that_is_being_replaced_is_checked_as_well(String image, String bind) {
    swarm.run(pinned(db()));
    swarm.missingImages.add("db:typo");
    world.hang(_ -> true);
    world.deploy(pinned(db().image("db:2")));
    List<TaskId> starting = wanted();
    swarm.pullAhead();
    world.deploy(pinned(using(db().image(image), "data", bind)));
    swarm.pause();
    swarm.pause();
    assertThat(rollout()).isEqualTo(Rollout.FAILED);
    assertThat(wanted()).hasSize(1).isEqualTo(starting);
  }

  @Test
  void a_successor_is_kept_before_any_release_has_worked() {
    swarm.run(pinned(db()));
    world.hang(_ -> true);
    world.deploy(pinned(db().image("db:2")));
    world.change(draft -> draft.put(world.stored("db").withLastGood(Optional.empty())));
    List<TaskId> starting = wanted();
    swarm.missingImages.add("db:typo");
    swarm.pullAhead();
    world.deploy(pinned(db().image("db:typo")));
    swarm.pause();
    swarm.pause();
    assertThat(wanted()).hasSize(1).isEqualTo(starting);
  }

  private List<TaskId> wanted() {
    return world.tasks("db").stream().filter(DesiredState::isWanted).map(Task::id).toList();
  }

  /** Begins an update that adds the volume "more", and lets the leader search for it. */
  private void addVolume() {
    swarm.run(pinned(db()));
    swarm.pullAhead();
    world.deploy(pinned(using(db(), "data", "more")));
    swarm.pause();
    swarm.run();
  }

  @Test
  void an_update_waits_for_a_silent_node_and_needs_one_answer_only() {
    swarm.disks.silent.add("n3");
    world.label("n1", Map.of("dev.waggle.volume.data", "here"));
    addVolume();
    assertThat(world.running("db")).hasSize(1);
    assertThat(world.status("db")).startsWith("updating");
    swarm.disks.silent.clear();
    DataSearch search = DataSearch.ofWaiting(world.state()).orElseThrow();
    Inventory answers = swarm.disks.ask(search.nodes(), search.query());
    swarm.disks.silent.add("n3");
    world.submit(search.resultCommand(world.state(), answers, Successors::refusalOn).orElseThrow());
    assertCompletesOn("n1");
  }

  @Test
  void a_node_that_stays_silent_pauses_the_update() {
    swarm.disks.silent.add("n3");
    world.label("n1", Map.of("dev.waggle.volume.data", "here"));
    addVolume();
    for (int i = 0; i < 7; i++) {
      swarm.run();
      swarm.pause();
    }
    assertThat(world.starts()).containsExactly("db:1");
    assertThat(world.nodesOf("db")).containsExactly("n1");
    assertThat(world.status("db")).contains("paused", "volume more may be on", "n3");
  }

  @Test
  void an_update_stops_nothing_for_a_volume_that_another_node_has() {
    swarm.disks.fill("more", "n3");
    addVolume();
    assertThat(world.nodesOf("db")).containsExactly("n1");
    assertThat(world.status("db")).contains("paused", "volume more is on n3");
  }

  @ParameterizedTest
  @CsvSource({"/settings, n2 lacks", "more, another node may have"})
  void a_move_stops_nothing_for_a_pending_mount_that_a_third_node_has(String source, String why) {
    swarm.run(pinned(on("n1", db())));
    List<Task> before = world.running("db");
    swarm.disks.fill(source, "n3");
    world.deploy(pinned(on("n2", using(db(), "data", source))));
    assertThatThrownBy(() -> swarm.move("data", "n2")).hasMessageContainingAll(source, why);
    assertThat(world.running("db")).isEqualTo(before);
    swarm.disks.of("n3").remove(source);
    swarm.disks.fill(source, "n2");
    swarm.move("data", "n2");
    assertCompletesOn("n2");
  }

  @Test
  void unpinned_data_needs_any_node() {
    swarm.run(spec(on("n1", db())));
    assertPauses(() -> world.deploy(spec(on("typo", db()))), "no node can run");
    world.deploy(spec(on("n2", db())));
    assertCompletesOn("n2");
  }

  @Test
  void a_move_pulls_with_progress_before_it_stops_anything() {
    swarm.run(pinned(db()));
    swarm.pullState = PullReport.State.PULLING;
    swarm.at(
        "Pulling the image of db: 1 of 2 layers",
        () -> {
          world.newLeader(Duration.ZERO);
          assertThat(world.nodesOf("db")).containsExactly("n1");
          swarm.pullState = PullReport.State.PRESENT;
        });
    swarm.move("data", "n2");
    assertThat(swarm.steps).containsSubsequence("Pulling the image of db: 1 of 2 layers", "Begin");
    assertThat(world.nodesOf("db")).containsExactly("n2");
  }

  @ParameterizedTest
  @EnumSource(names = {"MISSING", "STALLED"})
  void a_move_without_the_image_stops_nothing(PullReport.State state) {
    swarm.run(pinned(db()));
    List<Task> before = world.running("db");
    swarm.pullState = state;
    assertThatThrownBy(() -> swarm.move("data", "n2"))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("n2 cannot get the image of db");
    swarm.run();
    assertThat(world.running("db")).isEqualTo(before);
    assertThat(swarm.orders()).isEmpty();
  }

  @Test
  void a_move_needs_the_image_of_an_idle_cron_job_but_not_of_a_stopped_service() {
    swarm.run(pinned(db()), pinned(using(service("old").image("old:1").replicas(0), "data")));
    swarm.run(spec(using(service("dump").image("dump:1").job(1, 1), "data"), "cron=0 0 29 2 *"));
    swarm.missingImages.addAll(List.of("dump:1", "old:1"));
    assertThatThrownBy(() -> swarm.move("data", "n2")).hasMessageContaining("image of dump");
    swarm.missingImages.remove("dump:1");
    swarm.move("data", "n2");
    assertThat(world.nodesOf("db")).containsExactly("n2");
  }

  @Test
  void a_move_after_a_failed_update_pulls_the_release_that_serves() {
    swarm.run(pinned(db()));
    swarm.pullAhead();
    swarm.missingImages.add("db:typo");
    world.deploy(pinned(db().image("db:typo")));
    swarm.pause();
    swarm.pause();
    assertThat(world.status("db")).startsWith("paused");
    swarm.move("data", "n2");
    assertThat(world.starts()).containsExactly("db:1", "db:1");
  }

  @Test
  void the_target_may_read_a_stored_image_only_while_it_pulls_it() {
    Node n1 = world.node("n1");
    Node manager =
        n1.withSpec(n1.spec().withRole(Role.MANAGER))
            .withBookkeeping(
                n1.bookkeeping().withObservedRole(Role.MANAGER).withRaftId(Optional.of("n1")));
    world.change(draft -> draft.put(manager));
    world.submit(ImageCommands.add("web", TestImages.content(1), world.node("n1").id()));
    swarm.run(pinned(db().image(TestImages.image(1))));
    BooleanSupplier mayRead =
        () ->
            ImageAccess.readable(
                    world.state(), world.node("n2").id(), TestImages.name(1).hash(), "manifest")
                .isPresent();
    swarm.at("Pulling the image of db", () -> assertThat(mayRead.getAsBoolean()).isTrue());
    swarm.at("Staged", () -> assertThat(mayRead.getAsBoolean()).isFalse());
    swarm.move("data", "n2");
    assertThat(swarm.steps).contains("Pulling the image of db");
  }
}
