package dev.waggle.manager.app.manager;

import static dev.waggle.manager.app.manager.LeadingControl.M1;
import static dev.waggle.manager.app.manager.LeadingControl.W1;
import static dev.waggle.manager.app.manager.LeadingControl.W2;
import static dev.waggle.manager.app.manager.LeadingControl.got;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.app.manager.LeadingControl.RecordingStream;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.agents.dispatch.Dispatcher.HeartbeatResult;
import dev.waggle.manager.core.agents.dispatch.LiveStatus;
import dev.waggle.manager.core.agents.nettable.SwarmThrottle;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.commands.service.ServiceCommands;
import dev.waggle.manager.core.membership.cluster.RoleCommands;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.NodeSpec;
import dev.waggle.model.spec.Role;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.service.ServiceMode;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.usage.Use;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.AssignmentChange;
import dev.waggle.protocol.ManagerAddress;
import dev.waggle.protocol.ManagerMessage.Complete;
import dev.waggle.protocol.ManagerMessage.Incremental;
import dev.waggle.protocol.ManagerMessage.KeepAlive;
import dev.waggle.protocol.ManagerMessage.ManagersChanged;
import dev.waggle.protocol.ManagerMessage.NodeRemoved;
import dev.waggle.protocol.ManagerMessage.NodesGone;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.TaskStatusUpdate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ControlLoopTest {
  private static final Duration BUDGET = Duration.ofSeconds(30);

  private final LeadingControl leader = new LeadingControl();

  @AfterEach
  void end() {
    leader.close();
  }

  @Test
  void in_a_large_swarm_a_heartbeat_does_not_wait_for_a_busy_leader() {
    SessionId session = leader.session(W1);
    growLarge();
    whileBusy(() -> assertThat(leader.heartbeat(W1, session)).isEqualTo(HeartbeatResult.ACCEPTED));
  }

  @Test
  void of_the_heartbeats_that_pile_up_behind_a_round_only_the_newest_counts() {
    SessionId session = leader.session(W1);
    assigned(leader.stream(W1, session));
    growLarge();

    whileBusy(() -> {
      for (long sequence : List.of(1L, 1L, 1L, 2L)) {
        Heartbeat heartbeat =
            new Heartbeat(sequence, Optional.empty(), Optional.empty(), List.of());
        leader.control().heartbeat(W1, session, heartbeat, _ -> {});
      }
    });

    assertThat(leader.streams(W1, session, new RecordingStream())).as("has its session").isTrue();
  }

  @Test
  void a_sample_outlasts_the_heartbeats_that_follow_it() {
    SessionId session = leader.session(W1);
    growLarge();
    Heartbeat plain = new Heartbeat(0, Optional.empty(), Optional.empty(), List.of());
    Heartbeat sampled =
        plain.withUsage(Optional.of(new UsageReport(Use.of(1, 1), Optional.empty(), Map.of())));

    whileBusy(() ->
        Stream.of(sampled, plain)
            .forEach(heartbeat -> leader.control().heartbeat(W1, session, heartbeat, _ -> {})));
    leader.run((_, _) -> Verdict.accepted("a turn later"));

    assertThat(leader.control().usage().samples().contains(W1)).isTrue();
  }

  @Test
  void a_heartbeat_that_wakes_nobody_is_read_unless_its_session_is_over() {
    Heartbeat heartbeat = new Heartbeat(0, Optional.empty(), Optional.of("no engine"), List.of());
    SessionId over = leader.session(W2);
    leader.session(W2);

    leader.control().queueHeartbeat(W2, over, heartbeat, false);
    leader.control().queueHeartbeat(W1, leader.session(W1), heartbeat, false);

    LiveStatus said = new LiveStatus(NodeState.UNKNOWN, "no engine");
    await().atMost(BUDGET).until(() -> said.equals(leader.control().liveStatuses().get(W1)));
    assertThat(leader.control().liveStatuses().get(W2)).isNotEqualTo(said);
  }

  private void growLarge() {
    leader.run((draft, _) -> {
      Node model = draft.state().nodes().get(LeadingControl.W2).orElseThrow();
      IntStream.range(0, SwarmThrottle.SMALL_SWARM)
          .forEach(i -> draft.put(model.withId(Clusters.nodeId("x" + i + "x"))));
      return Verdict.accepted("");
    });
    leader.run((_, _) -> Verdict.accepted("a turn later"));
  }

  private void whileBusy(Runnable action) {
    CompletableFuture<Void> busy = new CompletableFuture<>();
    leader.control().post(busy::join);
    try {
      action.run();
    } finally {
      busy.complete(null);
    }
  }

  private TaskId assigned(RecordingStream told) {
    assertThat(told.next()).isInstanceOf(Complete.class);
    leader.run(
        ServiceCommands.create(
            ServiceSpec.of(
                "web",
                TaskSpec.of(ContainerSpec.EMPTY.withImage("alpine")),
                ServiceMode.Replicated.ONE),
            Optional.empty()));
    AssignmentChange change = told.next(Incremental.class).change();
    assertThat(change.tasks()).hasSize(1);
    return change.tasks().getFirst().id();
  }

  private CompletableFuture<Verdict<Integer>> reports(SessionId session, TaskId task) {
    TaskStatus running = TaskStatus.of(Instant.now(), TaskState.RUNNING, "started");
    return leader
        .control()
        .report(W1, session, new Statuses(false, List.of(new TaskStatusUpdate(task, running))));
  }

  private TaskState stateOf(TaskId task) {
    return leader.state().tasks().get(task).orElseThrow().state();
  }

  @Test
  void the_task_of_a_new_service_reaches_the_agent_that_has_a_session() {
    RecordingStream told = leader.stream(W1, leader.session(W1));
    TaskId task = assigned(told);

    assertThat(leader.state().tasksOn(W1)).extracting("id").containsExactly(task);
  }

  @Test
  void an_error_in_a_round_gives_the_lead_away_and_ends_no_thread() throws Exception {
    CompletableFuture<String> steppedDown = new CompletableFuture<>();
    CompletableFuture<Void> goesOn = new CompletableFuture<>();
    try (ControlLoop control =
        new ControlLoop(LeadingControl.M1, leader, steppedDown::complete, leader)) {
      control.start();
      control.post(() -> {
        throw new StackOverflowError();
      });
      control.post(() -> goesOn.complete(null));

      assertThat(steppedDown.get(BUDGET.toSeconds(), TimeUnit.SECONDS))
          .contains("StackOverflowError");
      goesOn.get(BUDGET.toSeconds(), TimeUnit.SECONDS);
    }
  }

  @Test
  void a_session_that_begins_later_is_told_all_in_its_first_message() {
    TaskId task = assigned(leader.stream(W1, leader.session(W1)));
    Complete first = (Complete) leader.stream(W1, leader.session(W1)).next();

    assertThat(first.set().tasks()).extracting(AssignedTask::id).containsExactly(task);
  }

  @Test
  void statuses_are_acknowledged_when_they_are_applied_and_not_before() throws Exception {
    SessionId session = leader.session(W1);
    TaskId task = assigned(leader.stream(W1, session));
    leader.hold();
    CompletableFuture<Verdict<Integer>> answer = reports(session, task);
    // An entry of the leader's own may come first.
    while (stateOf(task) != TaskState.RUNNING) {
      Runnable entry = leader.held.poll(BUDGET.toSeconds(), TimeUnit.SECONDS);
      assertThat(answer).isNotDone();
      entry.run();
    }

    assertThat(got(answer).orThrow()).isEqualTo(1);
  }

  @Test
  void a_report_in_a_session_of_another_is_refused() {
    TaskId task = assigned(leader.stream(W1, leader.session(W1)));

    assertThat(got(reports(leader.session(W2), task))).isInstanceOf(Verdict.Refused.class);
  }

  @Test
  void an_agent_hears_that_a_node_beside_it_is_gone_now_or_later() {
    SessionId session = leader.session(W1);
    RecordingStream told = leader.stream(W1, session);
    leader.heartbeat(W1, session, W2);
    leader.run(NodeCommands.remove(W2.value(), true));
    assertThat(told.next(NodesGone.class).nodes()).containsExactly(W2);

    SessionId next = leader.session(W1);
    RecordingStream toldNext = leader.stream(W1, next);
    leader.heartbeat(W1, next, W2);
    assertThat(toldNext.next(NodesGone.class).nodes()).containsExactly(W2);
  }

  @Test
  void every_agent_is_told_all_again_when_the_swarm_was_made_anew() {
    RecordingStream told = leader.stream(W1, leader.session(W1));
    told.next(Complete.class);
    leader.run(
        RoleCommands.forceNewEpoch(
            M1, 7, "192.0.2.1:2377", new RaftMembership.Voter(M1 + ".1", "192.0.2.1:2378")));
    assertThat(told.next(Complete.class).set().fence().epoch()).isEqualTo(7);
  }

  @Test
  void who_does_not_lead_any_more_closes_the_streams_and_opens_none() {
    SessionId session = leader.session(W1);
    RecordingStream told = leader.stream(W1, session);
    leader.control().onFollowing();

    got(told.closed);
    assertThat(leader.streams(W1, session, new RecordingStream())).isFalse();
  }

  @Test
  void an_agent_that_takes_nothing_more_loses_stream_and_session() {
    SessionId session = leader.session(W1);
    RecordingStream told = leader.stream(W1, session);
    assertThat(leader.heartbeat(W1, session)).isEqualTo(HeartbeatResult.ACCEPTED);
    told.full();

    got(told.closed);
    await()
        .atMost(BUDGET)
        .untilAsserted(
            () -> assertThat(leader.heartbeat(W1, session)).isEqualTo(HeartbeatResult.NO_SESSION));
  }

  @Test
  void a_second_stream_of_a_session_takes_the_place_of_the_first() {
    SessionId session = leader.session(W1);
    RecordingStream first = leader.stream(W1, session);
    RecordingStream second = leader.stream(W1, session);

    got(first.closed);
    assertThat(second.next()).isInstanceOf(Complete.class);
    assertThat(second.closed).isNotDone();
  }

  @Test
  void a_stream_with_nothing_to_say_shows_that_it_lives() {
    SessionId session = leader.session(W1);
    RecordingStream told = leader.stream(W1, session);
    assertThat(told.next(KeepAlive.class)).isEqualTo(told.next(KeepAlive.class));
  }

  @Test
  void an_agent_learns_of_managers_that_came_after_it() {
    RecordingStream told = leader.stream(W1, leader.session(W1));
    assertThat(told.next()).isInstanceOf(Complete.class);
    leader.run((draft, _) -> {
      draft.put(manager(draft.state().nodes().get(W2).orElseThrow()));
      return Verdict.accepted(W2);
    });

    assertThat(told.next(ManagersChanged.class).managers())
        .containsExactly(new ManagerAddress(W2, "192.0.2.2:2377"));
  }

  private static Node manager(Node node) {
    return node.withSpec(NodeSpec.of(Role.MANAGER, Availability.ACTIVE))
        .withBookkeeping(
            node.bookkeeping()
                .withObservedRole(Role.MANAGER)
                .withRaft(Optional.of(node.id() + ".1"), Optional.of("192.0.2.2:2378"))
                .withClusterAddr("192.0.2.2:2377"));
  }

  @Test
  void the_agent_of_a_node_that_is_removed_is_told_so() {
    RecordingStream told = leader.stream(W1, leader.session(W1));
    leader.run(NodeCommands.remove(W1.value(), true));

    assertThat(told.next(NodeRemoved.class)).isNotNull();
  }

  @Test
  void a_machine_is_probed_and_its_answer_is_remembered() throws Exception {
    leader.session(W1);

    assertThat(leader.probes.poll(BUDGET.toSeconds(), TimeUnit.SECONDS).node()).isEqualTo(W1);
    await().atMost(BUDGET).until(() -> answersProbes(W1));
  }

  private boolean answersProbes(NodeId node) {
    return leader
        .state()
        .nodes()
        .get(node)
        .flatMap(known -> known.bookkeeping().probe())
        .filter(Node.ProbeTarget::answers)
        .isPresent();
  }

  @Test
  void whom_the_log_hears_is_asked_without_any_other_event() {
    got(leader.reachabilityQueried);
  }
}
