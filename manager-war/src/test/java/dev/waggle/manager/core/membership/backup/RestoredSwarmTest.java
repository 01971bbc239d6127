package dev.waggle.manager.core.membership.backup;

import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.deciders.policy.Specs.mounting;
import static dev.waggle.manager.core.deciders.policy.Specs.spec;
import static dev.waggle.testing.NetworkFixtures.on;
import static dev.waggle.testing.NetworkFixtures.overlay;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.deciders.data.DataSearch;
import dev.waggle.manager.core.deciders.image.ImageCopies;
import dev.waggle.manager.core.membership.cluster.Autolock;
import dev.waggle.manager.core.membership.cluster.RoleCommands;
import dev.waggle.manager.core.reading.history.HistoryLine;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.HistoryRows;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Restorations;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.manager.core.state.data.NodePins;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.api.BackupRequest;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.StoredImage;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.service.DataHint;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.Role;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.RefusedRestores;
import dev.waggle.testing.NetworkFixtures;
import dev.waggle.testing.TestImages;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a restore no running task is replaced, and no address that a node uses is given out. */
class RestoredSwarmTest {
  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1", "n2", "n3");
  private final NetworkedSwarm.PlayedAgent n3 = swarm.agent("n3");
  private final ClusterState backup;

  /** Each node has one task of web. */
  RestoredSwarmTest() {
    swarm.create(overlay("app", "10.9.0.0/28"));
    swarm.create(on("web", 3, "app"));
    swarm.work();
    swarm.pass(6);
    backup = swarm.state();
  }

  private NodeState state(String node) {
    return swarm.state().nodes().get(Clusters.nodeId(node)).orElseThrow().status().state();
  }

  private void scaleTo(int replicas) {
    swarm.done(swarm.updateTo(on("web", replicas, "app")));
  }

  @Test
  void stored_images_lose_their_holders_and_none_goes_while_the_restore_waits() {
    swarm.done((draft, context) -> {
      draft.put(
          new StoredImage(
              TestImages.name(1),
              Version.NONE,
              Instant.EPOCH,
              TestImages.content(1),
              List.of(Clusters.nodeId("n1")),
              List.of(),
              OptionalLong.of(context.clusterMillis() + 20_000),
              OptionalLong.empty()));
      return Verdict.accepted("");
    });
    n3.runs = false;
    swarm.restore(swarm.state());
    swarm.pass(60);
    assertThat(swarm.state().images()).singleElement().matches(image -> image.holders().isEmpty());
    assertThat(ImageCopies.digestsToKeep(swarm.state())).isEmpty();

    n3.runs = true;
    swarm.pass(20);
    assertThat(ImageCopies.digestsToKeep(swarm.state())).contains(Set.of());
  }

  @Test
  void nodes_that_rejoin_keep_their_tasks() {
    List<Task> before = swarm.tasks("web");
    swarm.restore(backup);
    swarm.pass(6);

    assertThat(RestoreHold.warning(swarm.state())).isEmpty();
    assertThat(List.of(state("n2"), state("n3"))).containsOnly(NodeState.READY);
    assertThat(swarm.tasks("web")).isEqualTo(before);
  }

  @Test
  void a_worker_keeps_its_tasks_for_ten_times_grace_even_if_it_drops_probes() {
    n3.runs = false;
    n3.kernelAnswers = false;
    swarm.restore(backup);
    swarm.pass(150);
    swarm.newLeader();
    swarm.pass(149);
    assertThat(state("n3")).isEqualTo(NodeState.DISCONNECTED);
    assertThat(RestoreHold.warning(swarm.state()).orElseThrow()).contains("n3");

    swarm.pass(8);
    assertThat(List.of(state("n2"), state("n3"))).containsExactly(NodeState.READY, NodeState.DOWN);
    assertThat(swarm.tasks("web")).hasSize(4);
  }

  @Test
  void no_node_is_told_anything_before_all_are_willing_or_removed() {
    n3.runs = false;
    swarm.restore(backup);
    swarm.agent("n2").tableMessages.clear();
    swarm.pass(100);
    assertThat(swarm.agent("n2").tableMessages).isEmpty();

    swarm.done(NodeCommands.remove(Clusters.id("n3"), false));
    swarm.pass(6);
    assertThat(state("n2")).isEqualTo(NodeState.READY);
    assertThat(RestoreHold.isActive(swarm.state())).isFalse();
  }

  @Test
  void an_address_that_is_newer_than_the_backup_is_given_out_only_when_its_container_has_stopped() {
    scaleTo(4);
    List<String> newer = NetworkFixtures.addresses(swarm.tasks("web").get(3));
    n3.runs = false;
    swarm.restore(backup);
    scaleTo(4);
    swarm.pass(70);
    assertThat(swarm.tasks("web")).hasSize(3);

    n3.runs = true;
    n3.notReady = Optional.of("stopping containers");
    swarm.pass(20);
    assertThat(swarm.tasks("web")).hasSize(3);

    n3.notReady = Optional.empty();
    swarm.pass(1);
    assertThat(NetworkFixtures.addresses(swarm.tasks("web").get(3))).isNotEmpty().isEqualTo(newer);
  }

  @Test
  void a_node_that_rejoins_at_once_has_the_time_to_say_that_it_stops_containers() {
    swarm.restore(backup);
    swarm.sendHeartbeats();
    swarm.pass(1);
    n3.notReady = Optional.of("stopping containers");
    swarm.pass(10);

    assertThat(RestoreHold.isActive(swarm.state())).isTrue();
  }

  @Test
  void with_pins_the_swarm_waits_a_minute_for_the_search_for_newer_data() {
    swarm.done((draft, context) -> {
      NodePins.change(
          draft,
          context.wallClock(),
          Clusters.nodeId("n2"),
          node -> NodePins.withWritten(node, LocalData.volume("data")));
      return Verdict.accepted(true);
    });
    swarm.restore(swarm.state());
    swarm.pass(55);
    assertThat(RestoreHold.isActive(swarm.state())).isTrue();
    swarm.pass(10);
    assertThat(RestoreHold.isActive(swarm.state())).isFalse();
  }

  @Test
  void data_that_was_new_for_a_pending_task_is_searched_for_again() {
    swarm.create(
        spec(
            mounting(service("db").replicas(1).constraints("node.labels.db==yes"), "data"),
            "volumes=pinned"));
    Task pending = swarm.tasks("db").getFirst();
    swarm.write(draft -> draft.put(pending.withDataHint(DataHint.NONE.withSearched(true))));
    assertThat(DataSearch.ofWaiting(swarm.state())).isEmpty();

    swarm.restore(swarm.state());

    assertThat(DataSearch.ofWaiting(swarm.state()).map(DataSearch::tasks))
        .contains(List.of(pending.id()));
  }

  @Test
  void a_node_that_rejoins_and_never_gets_ready_holds_the_swarm_for_a_minute() {
    n3.notReady = Optional.of("its disk is full");
    swarm.restore(backup);
    swarm.pass(55);
    assertThat(RestoreHold.isActive(swarm.state())).isTrue();
    swarm.pass(10);
    assertThat(RestoreHold.isActive(swarm.state())).isFalse();
  }

  @Test
  void an_old_manager_whose_machine_is_off_is_not_waited_for() {
    swarm.join("n4", Role.MANAGER, Optional.of(NetworkFixtures.report("n4")));
    swarm.pass(20);
    swarm.agent("n4").runs = false;
    swarm.agent("n4").kernelAnswers = false;
    swarm.restore(swarm.state());
    swarm.pass(18);

    assertThat(state("n4")).isEqualTo(NodeState.DOWN);
    assertThat(RestoreHold.isActive(swarm.state())).isFalse();
    swarm.done(NodeCommands.remove(Clusters.id("n4"), false));
  }

  private List<Node> called(Duration later) {
    return CallList.nodesToCall(swarm.state(), Clusters.WALL_CLOCK.plus(later));
  }

  @Test
  void a_swarm_that_has_seen_the_original_lead_calls_nobody_and_takes_only_who_is_told_to_rejoin() {
    n3.runs = false;
    swarm.restore(backup);
    swarm.pass(320);
    assertThat(called(Duration.ZERO)).map(Node::hostname).containsExactly("n3");

    swarm.done(BackupCommands.recordOriginalRunning("old:2377"));
    swarm.newLeader();
    n3.runs = true;
    swarm.pass(20);
    assertThat(called(Duration.ZERO)).isEmpty();
    assertThat(List.of(state("n2"), state("n3"))).containsExactly(NodeState.READY, NodeState.DOWN);
    assertThat(CallList.originalSwarmWarning(swarm.state()).orElseThrow())
        .contains("old:2377", "run \"waggle rejoin\" on each missing node");

    n3.follows = OptionalLong.of(swarm.state().cluster().orElseThrow().bookkeeping().epoch());
    swarm.pass(6);
    assertThat(state("n3")).isEqualTo(NodeState.READY);
    assertThat(CallList.originalSwarmWarning(swarm.state())).isEmpty();
  }

  @Test
  void a_swarm_that_is_forced_days_after_a_restore_has_neither_its_age_nor_its_original_manager() {
    n3.runs = false;
    swarm.restore(backup);
    swarm.pass(320);
    Instant earlier = Clusters.WALL_CLOCK.minus(Duration.ofDays(3));
    swarm.done((draft, context) -> {
      Restorations.update(draft, was -> was.withRestoredAt(Optional.of(earlier)));
      return BackupCommands.recordOriginalRunning("old:2377").decide(draft, context);
    });
    Node self = swarm.state().nodes().get(Clusters.nodeId("n1")).orElseThrow();
    long epoch = swarm.state().cluster().orElseThrow().bookkeeping().epoch() + 1;
    RaftMembership.Voter voter =
        new RaftMembership.Voter(self.bookkeeping().raftId().orElseThrow(), "n1:2");
    swarm.done(RoleCommands.forceNewEpoch(self.id(), epoch, "n1:1", voter));

    assertThat(Restorations.of(swarm.state()).orElseThrow().restoredAt().orElseThrow())
        .isAfterOrEqualTo(Clusters.WALL_CLOCK);
    assertThat(called(Duration.ZERO)).map(Node::hostname).containsExactly("n3");
    n3.runs = true;
    swarm.pass(6);
    assertThat(state("n3")).isEqualTo(NodeState.READY);
  }

  @Test
  void a_forgotten_restore_stops_calling_after_a_week() {
    n3.runs = false;
    swarm.restore(backup);
    swarm.done(BackupCommands.recordRestore());
    swarm.pass(320);

    assertThat(called(Duration.ofDays(6))).hasSize(1);
    assertThat(called(Duration.ofDays(8))).isEmpty();
  }

  @Test
  @Tag("long")
  void a_thousand_nodes_are_all_called_in_three_rounds_that_reach_480_each() {
    swarm.joinAtOnce(IntStream.rangeClosed(4, 1_001).mapToObj(i -> "n" + i).toList());
    ClusterState large = swarm.state();
    List<Node> absent = large.nodes().stream().toList();
    CallList list = new CallList();
    Set<NodeId> reached = new HashSet<>();
    for (int round = 0; round < 3; round++) {
      for (Node node : list.order(absent).subList(0, 480)) {
        list.onCallStarted(node.id());
        if (reached.add(node.id()) && reached.size() % 2 == 0) { // the others never answer
          list.onReply(node.id(), new CallList.Reply(CallList.Outcome.ACCEPTED, ""));
        }
      }
    }
    assertThat(reached).hasSize(absent.size());
  }

  @Test
  void the_original_swarm_warns_of_a_restore_that_a_worker_has_refused() {
    NodeId id = Clusters.nodeId("n3");
    RefusedRestores.Refusal refusal =
        new RefusedRestores.Refusal(9, "[fd00::9]:2377", Clusters.WALL_CLOCK, Optional.empty());
    RefusedRestores refused = new RefusedRestores(2, id, List.of(refusal));
    n3.remark = refused.remark(Clusters.WALL_CLOCK).map(said -> said + "; its disk is 95% full");
    swarm.pass(6);

    LiveStatus shown = new LiveStatus(NodeState.READY, swarm.remark("n3"));
    assertThat(RefusedCalls.firstWarning(Map.of(id, shown)).orElseThrow())
        .contains(id.value(), "[fd00::9]:2377")
        .doesNotContain("disk");
  }

  @Test
  void each_restore_of_one_file_has_a_higher_epoch_also_with_a_clock_that_is_behind() {
    RestoredState restored = new RestoredState(backup, Clusters.WALL_CLOCK);
    long first = restored.epoch(List.of(), Clusters.WALL_CLOCK);

    assertThat(restored.epoch(List.of(), Clusters.WALL_CLOCK.plusSeconds(1))).isGreaterThan(first);
    Instant behind = Clusters.WALL_CLOCK.minus(Duration.ofDays(400));
    assertThat(restored.epoch(List.of(first, Long.MAX_VALUE - 1), behind)).isEqualTo(first + 1);
  }

  @Test
  void only_a_machine_with_a_managers_address_takes_its_place() {
    RestoredState restored = new RestoredState(backup, Clusters.WALL_CLOCK);

    assertThat(restored.managerAt("n1:1")).contains(Clusters.nodeId("n1"));
    assertThat(restored.managerAt("n2:1")).isEmpty();
    assertThat(restored.managerAt("n9:1")).isEmpty();
  }

  @Test
  void the_history_says_who_took_a_backup_and_who_restored_it() {
    assertThat(
            rowOf(
                BackupCommands.recordBackup(new BackupRequest(Optional.of("long enough"), false))))
        .isEqualTo("uid 0: backup taken");
    swarm.restore(backup);
    assertThat(rowOf(BackupCommands.recordRestore()))
        .startsWith("uid 0: restored from the backup of 2026-");
  }

  @Test
  void a_backup_counts_when_its_client_has_written_it() {
    BackupRequest request = new BackupRequest(Optional.of("long enough"), true);
    assertThat(rowOf(BackupCommands.recordBackup(request))).isEqualTo("uid 0: backup taken");
    swarm.done(BackupCommands.recordBackup(request));
    swarm.done(BackupCommands.recordBackup(request));
    ClusterState inFile = swarm.state();
    assertThat(lastBackup()).isEqualTo(Instant.EPOCH);

    swarm.done(BackupCommands.confirmWritten());
    Instant written = lastBackup();
    assertThat(written).isAfter(Instant.EPOCH);

    swarm.restore(inFile);
    swarm.done(BackupCommands.recordRestore());
    assertThat(lastBackup()).isEqualTo(written);
  }

  @Test
  void the_backup_of_a_client_that_does_not_confirm_counts_at_once() {
    swarm.done(BackupCommands.recordBackup(new BackupRequest(Optional.of("long enough"), true)));
    swarm.done(BackupCommands.recordBackup(new BackupRequest(Optional.of("long enough"), false)));
    assertThat(lastBackup()).isAfter(Instant.EPOCH);
  }

  private Instant lastBackup() {
    return swarm.state().cluster().orElseThrow().bookkeeping().lastBackup();
  }

  private String rowOf(Command<ClusterId> command) {
    ClusterState state = swarm.state();
    Draft draft = new Draft(state);
    command.by("uid 0").decide(draft, Clusters.at(state.clusterMillis())).orThrow();
    Applied entry =
        StateReducer.apply(
            state, state.appliedIndex() + 1, 9, draft.toTransaction(9, state.clusterMillis()));
    HistoryLine line = new HistoryLine(state.cluster().orElseThrow().id(), new Epoch(1, "a"));
    HistoryRow row = HistoryRows.of(line, entry, Clusters.WALL_CLOCK).getFirst();
    return row.by().orElseThrow() + ": " + row.facts().changed().orElseThrow();
  }

  @Test
  void no_backup_is_encrypted_with_a_weak_passphrase_or_a_key_that_nobody_has() {
    BackupRequest byKey = new BackupRequest(Optional.empty(), false);
    assertThatThrownBy(() ->
            swarm.done(BackupCommands.recordBackup(new BackupRequest(Optional.of("short"), false))))
        .hasMessageContaining("8 to 1024");
    assertThatThrownBy(() -> swarm.done(BackupCommands.recordBackup(byKey)))
        .hasMessageContaining("autolock is off");
    swarm.done(Autolock.switchOn("key"));
    assertThatThrownBy(() -> swarm.done(BackupCommands.recordBackup(byKey)))
        .hasMessageContaining("not been fetched");
    assertThat(swarm.state().cluster().orElseThrow().bookkeeping().backedUpAt()).isEmpty();

    swarm.done(Autolock.recordFetch("key"));
    assertThat(BackupCommands.secret(byKey, swarm.state()).orThrow()).isEqualTo("key");
  }
}
