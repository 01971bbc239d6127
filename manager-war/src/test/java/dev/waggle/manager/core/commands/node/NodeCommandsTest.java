package dev.waggle.manager.core.commands.node;

import static dev.waggle.manager.core.Clusters.at;
import static dev.waggle.manager.core.Clusters.cluster;
import static dev.waggle.manager.core.Clusters.decided;
import static dev.waggle.manager.core.Clusters.find;
import static dev.waggle.manager.core.Clusters.id;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.CommandRunner;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.NodeFixture;
import dev.waggle.manager.core.deciders.restart.DelayedStart;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.cluster.Promotion;
import dev.waggle.manager.core.membership.cluster.RoleCommands;
import dev.waggle.manager.core.membership.cluster.RoleStep;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.Role;
import dev.waggle.model.task.TaskState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeCommandsTest {
  private static NodeSpec spec(String role, String availability) {
    return new NodeSpec(
        Optional.empty(),
        Optional.of(Map.of("zone", "a")),
        Optional.of(role),
        Optional.of(availability),
        Extra.NONE);
  }

  private static final Supplier<LogMembers> THREE = voters("m1", "m2", "m3");

  private static Supplier<LogMembers> voters(String... nodes) {
    List<String> ids = raftIds(nodes);
    return () -> new LogMembers(ids, Set.copyOf(ids));
  }

  private static List<String> raftIds(String... nodes) {
    return Stream.of(nodes).map(name -> id(name) + ".1").toList();
  }

  private static Command<NodeId> role(
      CommandRunner runner, String name, String role, Supplier<LogMembers> log) {
    return NodeCommands.update(
        name, stored(runner, name).version().index(), spec(role, "active"), log);
  }

  private static Node stored(CommandRunner runner, String name) {
    return runner.state().nodes().get(nodeId(name)).orElseThrow();
  }

  private static Clusters.Part manager(NodeFixture fixture) {
    Node worker = fixture.build();
    return () ->
        Stream.of(
            worker
                .withSpec(NodeSpec.of(Role.MANAGER, Availability.ACTIVE))
                .withBookkeeping(
                    worker
                        .bookkeeping()
                        .withObservedRole(Role.MANAGER)
                        .withRaft(Optional.of(worker.id() + ".1"), Optional.of("a:1"))));
  }

  @Test
  void availability_and_labels_change_whatever_the_case_of_the_words() {
    CommandRunner runner = new CommandRunner(node("n1"));
    runner.done(
        NodeCommands.update(
            "n1", stored(runner, "n1").version().index(), spec("Worker", "DRAIN"), THREE));

    assertThat(stored(runner, "n1").spec().availability()).contains("drain");
    assertThat(stored(runner, "n1").spec().labels()).contains(Map.of("zone", "a"));
  }

  @Test
  void both_words_are_needed_before_the_node_is_looked_up() {
    CommandRunner runner = new CommandRunner();

    assertThat(runner.refused(() -> NodeCommands.update("n9", 0, spec("", "drain"), THREE)))
        .isEqualTo("invalid Role: \"\"");
    assertThat(runner.refused(() -> NodeCommands.update("n9", 0, spec("worker", "bogus"), THREE)))
        .isEqualTo("invalid Availability: \"bogus\"");
    assertThat(runner.refused(() -> NodeCommands.update("n9", 0, spec("worker", "drain"), THREE)))
        .isEqualTo("node n9 not found");
  }

  @Test
  void an_old_version_is_out_of_sequence() {
    CommandRunner runner = new CommandRunner(node("n1"));

    assertThat(runner.refused(() -> NodeCommands.update("n1", 77, spec("worker", "drain"), THREE)))
        .isEqualTo("rpc error: code = Unknown desc = update out of sequence");
    assertThat(runner.refused(() -> NodeCommands.update("n1", 77, spec("manager", "drain"), THREE)))
        .isEqualTo("rpc error: code = Unknown desc = update out of sequence");
  }

  @Test
  void network_reports_put_no_update_out_of_sequence_but_another_update_does() {
    NetworkedSwarm swarm = new NetworkedSwarm().with("n1", "n2");
    long read = swarm.state().nodes().get(nodeId("n2")).orElseThrow().version().index();
    swarm.reports("n2", report -> report.withMtu(1400));
    swarm.reports("n2", report -> report.withMtu(1410));
    swarm.done(NodeCommands.update("n2", read, spec("worker", "drain"), THREE));

    Command<NodeId> stale = NodeCommands.update("n2", read, spec("worker", "pause"), THREE);
    assertThat(swarm.submit(stale)).contains(Verdict.refused(Rejection.outOfSequence()));
    swarm.reports("n2", report -> report.withMtu(1420));
    assertThat(swarm.submit(stale)).contains(Verdict.refused(Rejection.outOfSequence()));
  }

  @Test
  void a_demoted_manager_loses_its_raft_id_with_the_same_entry() {
    CommandRunner runner =
        new CommandRunner(manager(node("m1")), manager(node("m2")), manager(node("m3")));
    runner.done(role(runner, "m2", "worker", THREE));

    Node demoted = stored(runner, "m2");
    assertThat(demoted.spec().wantedRole()).isEqualTo(Role.WORKER);
    assertThat(demoted.role()).as("until its voter is gone").isEqualTo(Role.MANAGER);
    assertThat(demoted.bookkeeping().raftId()).isEmpty();
    runner.done(NodeCommands.remove("m2", true));
  }

  @Test
  void a_manager_that_is_still_being_demoted_is_promoted_as_soon_as_it_is_a_worker() {
    CommandRunner runner =
        new CommandRunner(cluster(), manager(node("m1")), manager(node("m2")), manager(node("m3")));
    runner.done(role(runner, "m2", "worker", THREE));
    runner.done(role(runner, "m2", "manager", THREE));

    Node wanted = stored(runner, "m2");
    assertThat(wanted.spec().wantedRole()).isEqualTo(Role.MANAGER);
    assertThat(wanted.bookkeeping().raftId()).as("its old one is on its way out").isEmpty();
    assertThat(RoleStep.next(runner.state(), voters("m1", "m3").get(), id("m1") + ".1"))
        .contains(new RoleStep.Demoted(nodeId("m2")));

    runner.done(RoleCommands.finishDemotion(nodeId("m2")));
    assertThat(stored(runner, "m2").role()).isEqualTo(Role.WORKER);
    assertThat(decided(new Promotion(), runner.state(), at(1)).isUnchanged()).isFalse();
  }

  @Test
  void a_manager_that_was_promoted_too_soon_may_be_demoted_again() {
    CommandRunner runner =
        new CommandRunner(cluster(), manager(node("m1")), manager(node("m2")), manager(node("m3")));
    runner.done(role(runner, "m2", "worker", THREE));
    runner.done(role(runner, "m2", "manager", THREE));
    runner.done(role(runner, "m2", "worker", THREE));

    runner.done(RoleCommands.finishDemotion(nodeId("m2")));
    assertThat(decided(new Promotion(), runner.state(), at(1)).isUnchanged()).isTrue();
  }

  @Test
  void the_last_manager_stays_one() {
    CommandRunner runner = new CommandRunner(manager(node("m1")), node("w1"));

    assertThat(runner.refused(() -> role(runner, "m1", "worker", voters("m1"))))
        .isEqualTo(
            "rpc error: code = FailedPrecondition desc = attempting to demote the last manager of"
                + " the swarm");
  }

  @Test
  void a_demotion_that_would_lose_the_majority_is_refused() {
    CommandRunner runner =
        new CommandRunner(manager(node("m1")), manager(node("m2")), manager(node("m3")));
    Supplier<LogMembers> thirdIsDown =
        () -> new LogMembers(THREE.get().voters(), Set.copyOf(raftIds("m1", "m2")));

    assertThat(runner.refused(() -> role(runner, "m2", "worker", thirdIsDown)))
        .isEqualTo(
            "rpc error: code = FailedPrecondition desc = can't remove member from the raft: this"
                + " would result in a loss of quorum");
    runner.done(role(runner, "m3", "worker", thirdIsDown));
  }

  @Test
  void demotions_that_come_together_are_counted_together() {
    CommandRunner runner =
        new CommandRunner(manager(node("m1")), manager(node("m2")), manager(node("m3")));
    runner.done(role(runner, "m2", "worker", THREE));
    runner.done(role(runner, "m3", "worker", THREE));

    assertThat(runner.refused(() -> role(runner, "m1", "worker", THREE)))
        .contains("attempting to demote the last manager");
  }

  @Test
  void a_manager_that_votes_no_more_is_demoted_whoever_answers() {
    CommandRunner runner = new CommandRunner(manager(node("m1")), manager(node("m2").down()));
    runner.done(role(runner, "m2", "worker", voters("m1")));

    assertThat(stored(runner, "m2").spec().wantedRole()).isEqualTo(Role.WORKER);
    assertThat(runner.refused(() -> role(runner, "m1", "worker", voters("m1")))).contains("last");
  }

  @Test
  void a_node_that_is_ready_goes_only_by_force() {
    CommandRunner runner = new CommandRunner(cluster(), node("n1"));
    assertThat(runner.refused(() -> NodeCommands.remove("n1", false)))
        .isEqualTo(
            "rpc error: code = FailedPrecondition desc = node "
                + id("n1")
                + " is not down and can't be removed");

    runner.done(NodeCommands.remove("n1", true));
    assertThat(runner.state().nodes().isEmpty()).isTrue();
  }

  @Test
  void a_node_that_is_starting_goes_only_by_force() {
    CommandRunner runner =
        new CommandRunner(
            cluster(),
            node("n1").in(NodeState.DISCONNECTED).message(FrozenText.NODE_STARTING.text()));
    assertThat(runner.refused(() -> NodeCommands.remove("n1", false))).contains("is not down");
  }

  @Test
  void not_even_force_removes_a_manager() {
    CommandRunner runner = new CommandRunner(cluster(), manager(node("n1").down()));

    assertThat(runner.refused(() -> NodeCommands.remove("n1", true)))
        .contains("is a cluster manager and is a member of the raft cluster")
        .contains("It must be demoted to worker before removal");
  }

  @Test
  void what_ran_on_a_removed_node_is_orphaned_what_had_ended_is_left() {
    CommandRunner runner =
        new CommandRunner(
            cluster(),
            node("n1").down(),
            service("web").replicas(2),
            task("web", 1).named("t1").on("n1"),
            task("web", 2).named("t2").on("n1").observed(TaskState.FAILED));
    runner.done(NodeCommands.remove("n1", false));

    assertThat(find(runner.state(), "t1").state()).isEqualTo(TaskState.ORPHANED);
    assertThat(find(runner.state(), "t1").status().message())
        .contains("Task belonged to a node that has been deleted, and was down");
    assertThat(find(runner.state(), "t2").state()).isEqualTo(TaskState.FAILED);
  }

  /** A replacement waits for a removed node's task only if that node may still be stopping it. */
  @Test
  void only_a_node_that_was_removed_while_it_lived_delays_later_replacements() {
    assertThat(startAfterRemovalOf(node("n1").down())).isEqualTo(TaskState.RUNNING);
    assertThat(startAfterRemovalOf(node("n1"))).isEqualTo(TaskState.READY);
    NodeFixture leaver = node("n1").down().message(FrozenText.NODE_LEFT.text());
    assertThat(startAfterRemovalOf(leaver)).as("it still stops them").isEqualTo(TaskState.READY);
  }

  private static TaskState startAfterRemovalOf(NodeFixture node) {
    CommandRunner runner =
        new CommandRunner(
            cluster(),
            node,
            node("n2"),
            service("web").replicas(1).stopGrace(Duration.ofHours(1)),
            task("web", 1).named("old").on("n1").desired(TaskState.SHUTDOWN).toldToStopAt(1),
            task("web", 1).named("next").on("n2").createdAt(1).startingAt(2, 3));
    runner.done(NodeCommands.remove("n1", true));
    Draft draft = decided(new DelayedStart(), runner.state(), at(50_000));
    return find(draft.state(), "next").desiredState();
  }

  @Test
  void the_certificate_of_a_removed_node_stays_refused_beyond_its_life() {
    CommandRunner runner = new CommandRunner(cluster(), node("n1").down());
    runner.done(NodeCommands.remove("n1", false));
    long life = runner.state().cluster().orElseThrow().spec().nodeCertExpiry().toMillis();

    assertThat(runner.state().cluster().orElseThrow().bookkeeping().removedNodes())
        .hasEntrySatisfying(id("n1"), until -> assertThat(until).isGreaterThan(50_000 + life));
  }
}
