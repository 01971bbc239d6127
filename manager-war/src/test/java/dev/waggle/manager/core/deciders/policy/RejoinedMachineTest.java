package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.mounting;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.agents.dispatch.NodeDeparture;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.reading.health.Authors;
import dev.waggle.manager.core.reading.health.Problem;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.health.SwarmHealth;
import dev.waggle.manager.core.state.data.LostData;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.Availability;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.FormerNode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The service db has its volume on n1, whose machine joins again as n4. */
class RejoinedMachineTest {
  private static final String PIN = "dev.waggle.volume.data";
  private static final List<String> DATA = List.of("data");

  private final PolicyWorld world = new PolicyWorld();
  private final Disks disks = new Disks();

  @BeforeEach
  void deploy() {
    world.deploy(spec(mounting(service("db").replicas(1), "data"), "volumes=pinned"));
    disks.settle(world);
    assertThat(world.nodesOf("db")).containsExactly("n1");
    disks.fill("data", "n1");
    world.pass(3_600);
  }

  private Instant now() {
    return world.now().wallClock();
  }

  private void down(String why) {
    world.change(draft -> NodeDeparture.markDown(draft, nodeId("n1"), why, world.now()));
    disks.settle(world);
  }

  private void leave() {
    down(FrozenText.NODE_LEFT.text());
  }

  private void join(Instant servedUntil, List<String> had, List<String> marked) {
    disks.of("n4").putAll(disks.of("n1"));
    disks.formerNodes.put(
        "n4", List.of(new FormerNode(nodeId("n1"), List.of(), servedUntil, had, marked)));
    Node node = Clusters.node("n4").build().withCreatedAt(now());
    world.change(draft -> draft.put(node));
    disks.settle(world);
  }

  private void join() {
    join(now(), DATA, List.of());
  }

  private void reset() {
    world.scale("db", 0);
    world.pass(10);
    world.change(draft -> LostData.giveUp(draft, now(), "data"));
    world.scale("db", 1);
    disks.settle(world);
  }

  private void remove(boolean force) {
    world.submit(NodeCommands.remove("n1", force));
    disks.settle(world);
  }

  private List<String> pins(String node) {
    return Labels.pins(world.node(node).spec());
  }

  private List<String> oldCopies(String node) {
    return NodePins.oldCopies(world.node(node)).stream().map(LocalData::key).toList();
  }

  @Test
  void the_machine_takes_its_pin_over_although_another_has_a_volume_of_that_name() {
    disks.fill("data", "n2");
    leave();
    join();

    assertThat(world.nodesOf("db")).containsExactly("n4");
    assertThat(NodePins.isWritten(world.node("n4"), "data")).isTrue();
    remove(false);
    assertThat(world.warnings()).isEmpty();
    assertThat(LostData.all(world.state())).isEmpty();
  }

  @Test
  void an_idle_pin_follows_too() {
    world.scale("db", 0);
    leave();
    join();
    assertThat(pins("n4")).isEqualTo(DATA);
    assertThat(pins("n1")).isEmpty();
  }

  @Test
  void a_node_keeps_its_pin_until_it_is_down() {
    join();
    assertThat(pins("n1")).isEqualTo(DATA);
    down("heartbeat failure");
    assertThat(world.nodesOf("db")).containsExactly("n4");
  }

  @Test
  void a_volume_that_was_created_again_is_other_data_and_a_person_can_confirm_it() {
    leave();
    join(now(), List.of(), List.of());

    assertThat(world.nodesOf("db")).isEmpty();
    assertThat(world.warnings())
        .singleElement()
        .asString()
        .contains("To confirm that yourself", "--label-rm " + PIN, "waggle volume reset data");
  }

  @Test
  void a_task_names_the_data_that_has_stayed_with_the_lost_node() {
    world.deploy(spec(mounting(service("db").replicas(1), "data", "more"), "volumes=pinned"));
    disks.settle(world);
    disks.settle(world);
    leave();
    join();
    assertThat(world.waits("db")).containsExactly("n1 has volume more and is Down");
  }

  @Test
  void a_node_that_is_awaited_after_a_restore_hands_its_pin_over_without_a_false_warning() {
    Node old = world.node("n1");
    world.change(draft ->
        draft.put(
            old.withUpdatedAt(now())
                .withStatus(
                    old.status()
                        .withState(NodeState.DISCONNECTED)
                        .withMessage(FrozenText.NODE_AWAITED.text()))));
    join();
    assertThat(pins("n4")).isEqualTo(DATA);
    assertThat(world.warnings()).isEmpty();
  }

  @Test
  void a_copy_that_a_move_has_marked_gets_no_pin() {
    leave();
    join(now(), DATA, DATA);
    assertThat(pins("n1")).isEqualTo(DATA);
  }

  @Test
  void a_clone_of_the_disk_that_the_node_has_outlived_gets_no_pin() {
    Instant cloned = now().minus(Duration.ofMinutes(30));
    down("heartbeat failure");
    join(cloned, DATA, List.of());
    assertThat(pins("n1")).isEqualTo(DATA);
  }

  @Test
  void a_later_change_of_the_lost_node_does_not_make_its_disk_look_stale() {
    Instant end = now();
    down("heartbeat failure");
    world.pass(7_200);
    world.set("n1", Availability.DRAIN);
    join(end, DATA, List.of());
    assertThat(world.nodesOf("db")).containsExactly("n4");
  }

  @Test
  void an_old_manager_takes_its_pin_over_long_after_the_restored_backup() {
    Instant backup = now();
    world.pass(7_200);
    Cluster cluster = world.state().cluster().orElseThrow();
    Cluster.Restoration restored =
        new Cluster.Restoration(
            backup, Optional.of(now()), false, Optional.empty(), false, Optional.empty());
    world.change(draft ->
        draft.put(
            cluster.withBookkeeping(
                cluster.bookkeeping().withEpoch(9).withRestoration(Optional.of(restored)))));
    down("heartbeat failure");
    join(backup.plusSeconds(60), DATA, List.of());
    assertThat(world.nodesOf("db")).containsExactly("n4");
  }

  @Test
  void nodes_that_joined_before_the_loss_are_not_asked() {
    down("heartbeat failure");
    assertThat(DataSearch.ofLostNodes(world.state())).isEmpty();
    remove(true);
    assertThat(DataSearch.ofUnusedPins(world.state())).isEmpty();
  }

  @Test
  void a_reset_starts_empty_without_the_node_and_its_copy_returns_as_an_old_one() {
    down("heartbeat failure");
    reset();
    assertThat(world.nodesOf("db")).containsExactly("n2");

    remove(false);
    join();
    assertThat(world.nodesOf("db")).containsExactly("n2");
    assertThat(oldCopies("n4")).isEqualTo(DATA);
    assertThat(world.warnings()).isEmpty();
  }

  @Test
  void a_task_that_waits_after_a_reset_never_starts_on_the_copy_that_returns() {
    world.set("n2", Availability.PAUSE);
    world.set("n3", Availability.PAUSE);
    down("heartbeat failure");
    reset();
    join();

    assertThat(world.nodesOf("db")).isEmpty();
    assertThat(world.waits("db")).singleElement().asString().contains("n4 has an old copy");

    disks.of("n4").remove("data");
    disks.formerNodes.clear();
    disks.settle(world);
    assertThat(world.nodesOf("db")).containsExactly("n4");
  }

  @Test
  void a_person_can_pin_a_copy_that_was_given_up() {
    world.scale("db", 0);
    world.pass(10);
    world.change(draft -> LostData.giveUp(draft, now(), "data"));
    world.label("n1", Map.of(PIN, "here"));
    world.scale("db", 1);
    disks.settle(world);

    assertThat(world.nodesOf("db")).containsExactly("n1");
    assertThat(oldCopies("n1")).isEmpty();
  }

  @Test
  void the_refusal_to_remove_the_node_lists_its_pins_and_the_ways_out() {
    world.change(
        draft -> draft.put(NodePins.withWritten(world.node("n1"), LocalData.path("/srv/files"))));
    assertThatThrownBy(() -> remove(false))
        .hasMessageContainingAll("is not down", "volume data, path /srv/files", "volume move data");
    leave();
    assertThatThrownBy(() -> remove(false))
        .hasMessageContainingAll(
            "volume data, path /srv/files", "join it first", "waggle volume reset --node");
  }

  @Test
  void force_starts_empty_and_says_so_until_a_person_accepts_it() {
    leave();
    remove(true);

    assertThat(world.nodesOf("db")).containsExactly("n2");
    assertThat(world.warnings())
        .singleElement()
        .asString()
        .contains("volume data started empty on n2, because n1", PIN + "=accepted");
    RuntimeFacts facts = new RuntimeFacts(Optional.empty(), Map.of(), Authors.NONE);
    assertThat(Problem.all(new SwarmHealth(world.state(), facts)))
        .extracting(found -> found.problem().get().kind())
        .containsExactly("volume");

    world.label("n2", Map.of(PIN, "here", "zone", "a"));
    assertThat(world.warnings()).hasSize(1);
    world.label("n2", Map.of(PIN, "accepted"));
    assertThat(world.warnings()).isEmpty();

    join();
    assertThat(world.warnings()).singleElement().asString().contains("has turned up on n4");
  }

  @Test
  void old_data_that_turns_up_after_force_is_named_until_it_is_deleted() {
    leave();
    remove(true);
    join();

    assertThat(world.nodesOf("db")).containsExactly("n2");
    assertThat(oldCopies("n4")).isEqualTo(DATA);
    assertThat(world.warnings()).singleElement().asString().contains("has turned up on n4");

    disks.of("n4").remove("data");
    disks.settle(world);
    assertThat(world.warnings()).isEmpty();
  }

  @Test
  void force_still_finds_another_copy_and_then_nothing_started_empty() {
    disks.fill("data", "n3");
    leave();
    remove(true);
    assertThat(world.nodesOf("db")).containsExactly("n3");
    assertThat(world.warnings()).isEmpty();
  }

  private void deployCluster() {
    world.deploy(
        spec(
            mounting(service("pg").replicas(3), "pg-{{.Task.Slot}}"),
            "volumes=pinned",
            "max-unavailable=1"));
    disks.settle(world);
  }

  @Test
  void nobody_is_told_to_stop_a_cluster_for_the_old_data_of_a_member() {
    deployCluster();
    disks.fill("pg-3", "n1");
    leave();
    remove(true);
    join(now(), List.copyOf(disks.of("n1").keySet()), List.of());

    assertThat(world.warnings())
        .filteredOn(warning -> warning.contains("old data of volume pg-"))
        .singleElement()
        .asString()
        .contains("waggle volume rm")
        .doesNotContain("scale");
  }

  @Test
  void a_refused_removal_tells_a_members_data_from_what_needs_a_restore() {
    deployCluster();
    leave();
    assertThatThrownBy(() -> remove(false))
        .hasMessageFindingMatch("volume reset --node .*restore it")
        .hasMessageFindingMatch("volume pg-\\d belongs to a cluster.*restore no backup");

    reset();
    assertThatThrownBy(() -> remove(false))
        .hasMessageContaining("waggle volume reset pg-")
        .hasMessageNotContainingAny("and restore it", "scale");
  }

  @Test
  void after_force_nobody_is_told_to_restore_over_the_other_members_of_a_cluster() {
    deployCluster();
    leave();
    remove(true);

    assertThat(world.warnings())
        .filteredOn(warning -> warning.contains("volume pg-"))
        .singleElement()
        .asString()
        .contains("copies it from the other members", "=accepted")
        .doesNotContain("Restore it");
    assertThat(world.warnings()).anyMatch(text -> text.matches(".*volume data .*Restore it.*"));
  }

  @Test
  void an_empty_copy_after_force_counts_as_started_empty() {
    disks.of("n3").put("data", Content.EMPTY);
    leave();
    remove(true);
    assertThat(world.warnings()).singleElement().asString().contains("started empty on n3");
  }

  @Test
  void after_force_an_idle_service_finds_the_data_of_the_machine_that_returns() {
    world.scale("db", 0);
    leave();
    remove(true);
    join();
    world.scale("db", 1);
    disks.settle(world);

    assertThat(world.nodesOf("db")).containsExactly("n4");
    assertThat(world.warnings()).isEmpty();
    assertThat(LostData.all(world.state())).isEmpty();
  }

  @Test
  void only_the_latest_removed_nodes_are_remembered() {
    IntStream.range(0, 60)
        .mapToObj(n -> Clusters.node("m" + n).label(PIN + n, "here").build())
        .forEach(node -> world.change(draft -> LostData.keep(draft, node)));

    assertThat(LostData.all(world.state())).hasSize(50);
    assertThat(LostData.all(world.state()).getFirst().name()).isEqualTo("m59");
  }
}
