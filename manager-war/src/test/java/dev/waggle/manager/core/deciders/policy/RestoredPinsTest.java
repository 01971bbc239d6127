package dev.waggle.manager.core.deciders.policy;

import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.mounting;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.agents.dispatch.NodeDeparture;
import dev.waggle.manager.core.deciders.data.CopyAges;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.data.Disks;
import dev.waggle.manager.core.deciders.data.Inventory;
import dev.waggle.manager.core.deciders.data.RestoredPins;
import dev.waggle.manager.core.reading.data.DataLoss;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Cluster;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataReport.Content;
import dev.waggle.protocol.data.FormerNode;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The backup pins db's volume to n1. The lost swarm has removed n1 by force, and gone on on n2. */
class RestoredPinsTest {
  private final PolicyWorld world = new PolicyWorld();
  private final Disks disks = new Disks();
  private Instant backup = Instant.EPOCH;

  @BeforeEach
  void deploy() {
    world.deploy(spec(mounting(service("db").replicas(1), "data"), "volumes=pinned"));
    disks.settle(world);
    assertThat(world.nodesOf("db")).containsExactly("n1");
    disks.fill("data", "n1", "n2");
    world.pass(3_600);
    backup = now();
    createdOn("n2", 600);
    world.pass(3_600);
  }

  @Test
  void no_task_starts_on_the_pinned_copy_and_the_message_names_both_ways() {
    restore();
    restart();

    assertThat(world.nodesOf("db")).isEmpty();
    assertThat(DataLoss.all(world.state()))
        .singleElement()
        .extracting(DataLoss::text)
        .asString()
        .contains(
            "pins volume data to n1, but n2 has a copy that was created since",
            "--label-add dev.waggle.volume.data=here " + nodeId("n2"),
            "waggle volume reuse data");
  }

  @Test
  void the_service_goes_on_with_the_newer_copy_once_the_pin_is_moved() {
    restore();
    world.scale("db", 0);
    world.pass(10);
    world.change(
        draft -> NodePins.change(draft, now(), nodeId("n1"), n -> NodePins.without(n, "data")));
    world.change(draft ->
        NodePins.change(
            draft, now(), nodeId("n2"), n -> NodePins.withWritten(n, LocalData.volume("data"))));
    restart();

    assertThat(world.nodesOf("db")).containsExactly("n2");
    assertThat(DataLoss.all(world.state())).isEmpty();
  }

  @Test
  void the_backups_note_of_an_earlier_move_does_not_make_the_newer_copy_an_old_one() {
    LocalData data = LocalData.volume("data");
    world.change(
        draft -> NodePins.change(draft, now(), nodeId("n2"), n -> NodePins.withOldCopy(n, data)));
    restore();

    Inventory copies =
        disks.ask(world.state().nodes().values(), DataSearch.queryFor(List.of(data)));
    CopyAges ages = new CopyAges(copies, data, Optional.of(world.node("n1")));
    assertThat(ages.isSpare(world.node("n2"))).isFalse();
    assertThat(DataLoss.all(world.state())).hasSize(1);
  }

  @Test
  void the_doubt_follows_the_pin_to_a_machine_that_joins_again() {
    restore();
    world.change(draft -> NodeDeparture.markDown(draft, nodeId("n1"), "gone", world.now()));
    disks.fill("data", "n4");
    disks.formerNodes.put(
        "n4", List.of(new FormerNode(nodeId("n1"), List.of(), now(), List.of("data"), List.of())));
    world.change(draft -> draft.put(Clusters.node("n4").build().withCreatedAt(now())));
    disks.settle(world);

    assertThat(NodePins.has(world.node("n4"), "data")).isTrue();
    assertThat(world.nodesOf("db")).isEmpty();
  }

  @Test
  void a_node_that_answers_late_is_searched_then_and_only_once() {
    disks.silent.add("n2");
    restore();
    assertThat(RestoredPins.awaitsAnswer(world.state())).isTrue();
    assertThat(DataLoss.all(world.state())).isEmpty();

    disks.silent.clear();
    disks.settle(world);

    assertThat(DataLoss.all(world.state())).hasSize(1);
    assertThat(world.nodesOf("db")).as("a running task stays").containsExactly("n1");
    assertThat(RestoredPins.search(world.state())).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {-600, 7_200})
  void a_copy_from_before_the_backup_or_after_the_restore_holds_nothing_up(long seconds) {
    createdOn("n2", seconds);
    assertStartsAfterRestore();
  }

  @Test
  void an_empty_copy_holds_nothing_up() {
    disks.of("n2").put("data", Content.EMPTY);
    assertStartsAfterRestore();
  }

  @Test
  void a_copy_that_a_move_back_has_left_holds_nothing_up() {
    disks.marksOf("n2").add("data");
    assertStartsAfterRestore();
  }

  @Test
  void the_upgrade_of_a_swarm_that_was_restored_earlier_searches_nothing() {
    restore(Optional.empty());
    restart();
    assertThat(world.nodesOf("db")).containsExactly("n1");
  }

  private void assertStartsAfterRestore() {
    restore();
    restart();
    assertThat(world.nodesOf("db")).containsExactly("n1");
    assertThat(RestoredPins.awaitsAnswer(world.state())).isFalse();
  }

  private void createdOn(String node, long secondsAfterBackup) {
    disks.created.put(node, Map.of("data", backup.plusSeconds(secondsAfterBackup)));
  }

  private void restore() {
    restore(Optional.of(List.of()));
  }

  private void restore(Optional<List<NodeId>> searched) {
    Cluster cluster = world.state().cluster().orElseThrow();
    Cluster.Restoration restored =
        new Cluster.Restoration(
            backup, Optional.of(now()), false, Optional.empty(), false, searched);
    world.change(draft ->
        draft.put(
            cluster.withBookkeeping(cluster.bookkeeping().withRestoration(Optional.of(restored)))));
    disks.settle(world);
  }

  private void restart() {
    world.scale("db", 0);
    world.pass(10);
    world.scale("db", 1);
    disks.settle(world);
  }

  private Instant now() {
    return world.now().wallClock();
  }
}
