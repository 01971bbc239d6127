package dev.waggle.manager.app.move;

import static dev.waggle.manager.app.move.MoveWorld.using;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.deciders.policy.PolicyWorld;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.data.NewerCopy;
import dev.waggle.model.policy.AnonymousVolumes;
import dev.waggle.model.policy.Label;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.Availability;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What moves together, and what is refused before any task stops. */
class MovePlanTest {
  private final MoveWorld swarm = new MoveWorld();
  private final PolicyWorld world = swarm.world;

  private void pinned(ServiceFixture service, String... sources) {
    swarm.run(spec(using(service, sources), "volumes=pinned"));
  }

  private String assertRefused(String name, String why) {
    ClusterState before = world.state();
    Throwable refusal =
        assertThatThrownBy(() -> swarm.move(name, "n2")).hasMessageContaining(why).actual();
    assertThat(world.state()).isSameAs(before);
    return refusal.toString();
  }

  @Test
  void a_drained_node_is_emptied() {
    pinned(service("db"), "data", "log");
    pinned(service("app").image("app:1"), "log", "files");
    pinned(service("other").restart("none"), "more");
    world.set("n1", Availability.DRAIN);
    swarm.run();
    assertThat(world.warnings()).anyMatch(text -> text.contains("waggle volume move data NODE"));
    assertThat(swarm.move("data", "n2").services()).containsExactly("app", "db");
    assertThat(swarm.pinsOf("n2")).containsExactlyInAnyOrder("data", "log", "files");
    assertThat(world.nodesOf("app")).containsExactly("n2");
    assertThat(swarm.move("more", "n3").notes())
        .singleElement()
        .asString()
        .endsWith("update --force other");
    assertThat(swarm.pinsOf("n1")).isEmpty();
  }

  @Test
  void a_restored_pin_does_not_move_until_a_person_has_chosen_its_copy() {
    pinned(service("db"), "data", "log");
    world.change(draft ->
        NewerCopy.note(
            draft,
            world.now().wallClock(),
            world.node("n1").id(),
            "data",
            Optional.of(world.node("n2").id())));
    assertRefused("data", "n2 has a copy that was created since");
    assertRefused("log", "n2 has a copy that was created since");
    assertThatThrownBy(() -> swarm.plan("data", "n1")).hasMessageContaining("created since");
    assertThat(swarm.copied).isEmpty();
  }

  @Test
  void a_plan_changes_nothing() {
    pinned(service("db"), "data");
    ClusterState before = world.state();
    assertThat(swarm.plan("data", "n2").items()).containsExactly("data");
    assertThat(world.state()).isSameAs(before);
  }

  @Test
  void a_slot_moves_alone_even_if_scaled_away() {
    pinned(service("db").replicas(3), "data-{{.Task.Slot}}", "log-{{.Task.Slot}}");
    world.scale("db", 2);
    swarm.at("Commit", () -> assertThat(world.running("db")).hasSize(1));
    swarm.move("data-2", "n2");
    assertThat(world.nodesOf("db")).containsExactly("n1", "n2");
    assertThat(swarm.plan("log-3", "n2").items()).containsExactly("log-3", "data-3");
  }

  @Test
  void a_kept_anonymous_volume_moves() {
    String kept = AnonymousVolumes.name("db", 1, "/data");
    swarm.run(spec(service("db"), "volumes.anonymous=keep"));
    swarm.disks.fill(kept, "n1");
    Disks.report(world, "db", _ -> kept);
    swarm.move(kept, "n2");
    assertThat(world.nodesOf("db")).containsExactly("n2");
  }

  @Test
  void nested_directories_are_copied_once() {
    pinned(service("db"), "/srv/shop/db");
    pinned(service("app"), "/srv/shop");
    pinned(service("other"), "/srv/shop2");
    assertThat(swarm.move("/srv/shop/db/", "n2").items())
        .containsExactly("/srv/shop/db", "/srv/shop");
    assertThat(swarm.copied).containsExactly("/srv/shop");
    assertThat(world.nodesOf("db")).containsExactly("n2");
  }

  @Test
  void only_data_that_was_never_written_may_be_missing() {
    world.label("n1", Map.of("dev.waggle.volume.later", "here"));
    swarm.move("later", "n2");
    assertThat(swarm.pinsOf("n2")).containsExactly("later");
    pinned(service("db"), "data");
    swarm.disks.of("n1").clear();
    assertRefused("data", "volume data is gone from n1");
    assertRefused("typo", "volume typo is not pinned");
  }

  @Test
  void no_service_leaves_unpinned_data_behind() {
    pinned(service("db"), "data");
    swarm.run(spec(using(service("app"), "data", "/srv/files")));
    assertRefused("data", "app also mounts path /srv/files, which is not pinned");
    swarm.disks.fill("/srv/files", "n2");
    swarm.obey(assertRefused("data", "app also mounts path /srv/files"));
    assertThat(swarm.move("data", "n2").items()).containsExactly("data", "/srv/files");
  }

  @Test
  void even_a_service_without_tasks_must_suit_the_target() {
    pinned(service("db").constraints("node.hostname!=n2"), "data");
    world.scale("db", 0);
    assertRefused("data", "db cannot run on n2");
  }

  @Test
  void reservations_add_up() {
    long share = world.node("n2").description().resources().nanoCpus().orElseThrow() * 2 / 5;
    pinned(service("db").replicas(2).reserve(share, 0), "data");
    swarm.plan("data", "n2");
    swarm.run(spec(service("other").reserve(share, 0).constraints("node.hostname==n2")));
    assertRefused("data", "db cannot run on n2");
  }

  @Test
  void the_target_needs_a_local_image() {
    pinned(service("db"), "data");
    String image = world.stored("db").spec().imageOrEmpty();
    swarm.disks.missingImages.add(image);
    swarm.disks.imagesFromRegistry.put(image, false);
    assertRefused("data", "n2 lacks the image");
  }

  @Test
  void a_path_that_only_a_person_has_pinned_is_copied() {
    String key = LocalData.path("/srv/pg").key();
    swarm.disks.fill("/srv/pg", "n1");
    world.label("n1", Map.of(Label.PIN.key() + key, "here"));
    assertRefused(key, "name the path");
    swarm.move("/srv/pg", "n2");
    assertThat(swarm.copied).containsExactly("/srv/pg");
  }

  @Test
  void an_idle_job_is_not_left_with_the_old_copy() {
    pinned(service("app"), "/srv/shop/uploads");
    swarm.run(spec(using(service("backup").job(1, 1), "/srv/shop"), "cron=0 0 29 2 *"));
    swarm.obey(assertRefused("/srv/shop/uploads", "backup mounts path /srv/shop"));
    assertThat(swarm.move("/srv/shop/uploads", "n2").items()).contains("/srv/shop");
  }

  @ParameterizedTest
  @ValueSource(strings = {"data", "/srv/data"})
  void replicas_are_not_left_with_the_old_copy(String data) {
    pinned(service("db"), data);
    swarm.run(
        spec(
            using(
                service("web").image("web:1").replicas(2).constraints("node.hostname!=n3"), data)));
    String refusal = assertRefused(data, "scale it to 0");
    world.scale("web", 0);
    swarm.run();
    swarm.obey(refusal);
    world.scale("web", 2);
    swarm.move(data, "n2");
    assertThat(world.nodesOf("web")).containsExactly("n2", "n2");
  }

  @Test
  void monitors_and_services_of_other_nodes_are_no_obstacle() {
    pinned(service("db"), "/srv/db");
    swarm.run(
        spec(using(service("monitor").global(), "/", "/srv")),
        spec(using(service("usage").replicas(2), "/", "/var/lib/docker")),
        spec(using(service("far").constraints("node.hostname==n3"), "/srv")));
    assertThat(swarm.move("/srv/db", "n2").items()).containsExactly("/srv/db");
  }

  @Test
  void anonymous_volumes_are_emptied_only_with_consent() {
    pinned(service("db"), "data");
    Disks.report(world, "db", _ -> "0a1b");
    swarm.obey(assertRefused("data", "db has anonymous volumes"));
    assertThat(swarm.move("data", "n2").notes()).isEmpty();
  }
}
