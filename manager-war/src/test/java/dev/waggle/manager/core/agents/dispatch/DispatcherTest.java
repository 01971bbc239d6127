package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.manager.core.agents.dispatch.World.hello;
import static dev.waggle.manager.core.agents.dispatch.World.node;
import static dev.waggle.manager.core.agents.dispatch.World.task;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.agents.dispatch.Dispatcher.HeartbeatResult;
import dev.waggle.manager.core.commands.node.NodeCommands;
import dev.waggle.manager.core.deciders.restart.RestartRule;
import dev.waggle.manager.core.membership.cluster.LogMembers;
import dev.waggle.manager.core.membership.cluster.RoleCommands;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.decision.TaskTransitions;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.FrozenText;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.object.node.CsiInfo;
import dev.waggle.model.object.node.EngineDescription;
import dev.waggle.model.object.node.Impairment;
import dev.waggle.model.object.node.NodeDescription;
import dev.waggle.model.object.node.NodeState;
import dev.waggle.model.object.node.PluginDescription;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.model.spec.Availability;
import dev.waggle.model.spec.GenericResource.NamedResourceSpec;
import dev.waggle.model.spec.Platform;
import dev.waggle.model.spec.Resources;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.EndpointSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.Listener;
import dev.waggle.model.task.PortStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.RaftMembership;
import dev.waggle.protocol.ReportLimits;
import dev.waggle.protocol.SessionId;
import dev.waggle.protocol.TaskStatusUpdate;
import dev.waggle.testing.NetworkFixtures;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DispatcherTest {
  private final World world = new World().withWorkers("w1", "w2");

  @Test
  void a_session_makes_its_node_ready_with_its_address() {
    world.open(node("w1"));

    assertThat(world.stateOf("w1")).isEqualTo(NodeState.READY);
    assertThat(world.stored("w1").status().addr()).contains("10.0.0.1");
    assertThat(world.dispatcher.takesTasks(node("w1"))).isTrue();
    assertThat(world.dispatcher.takesTasks(node("w2"))).isFalse();
  }

  @Test
  void a_session_of_a_node_that_says_nothing_new_writes_nothing() {
    world.open(node("w1"));
    long version = world.stored("w1").version().index();
    world.open(node("w1"));

    assertThat(world.stored("w1").version().index()).isEqualTo(version);
  }

  @Test
  void such_a_session_concerns_the_deciders_only_if_its_node_is_suspended() {
    world.open(node("w1"));
    assertThat(draftOfASession().hasDirtyObjects()).isFalse();
    Node known = world.stored("w1");
    Impairment suspended =
        Impairment.NONE.withLastTable(Optional.of(new Impairment.LastTable(1, 0, true, Map.of())));
    Draft away = new Draft(world.state);
    away.put(known.withBookkeeping(known.bookkeeping().withImpairment(Optional.of(suspended))));
    world.commit(away);

    assertThat(draftOfASession().hasDirtyObjects()).isTrue();
  }

  private Draft draftOfASession() {
    Draft draft = new Draft(world.state);
    world
        .dispatcher
        .open(World.hello(node("w1"), "p1"), "10.0.0.1")
        .decide(draft, world.context())
        .orThrow();
    return draft;
  }

  @Test
  void what_a_node_says_of_itself_takes_a_few_kilobytes_at_most() {
    String much = "x".repeat(100_000);
    List<PluginDescription> plugins = new ArrayList<>();
    Map<String, String> labels = new HashMap<>();
    for (int i = 0; i < 10_000; i++) {
      plugins.add(new PluginDescription("Volume", "plugin" + i));
      labels.put("label" + i, "");
    }
    labels.put("a", much);
    NodeDescription endless =
        new NodeDescription(
            Optional.of(much),
            new Platform(Optional.of(much), Optional.of(much), new Extra(Map.of("a", much))),
            new Resources(
                Optional.of(1L),
                Optional.of(2L),
                Optional.of(List.of(new NamedResourceSpec(Optional.of("gpu"), Optional.of(much)))),
                new Extra(Map.of("a", much))),
            new EngineDescription(Optional.of(much), Optional.of(labels), Optional.of(plugins)),
            new TlsInfo(Optional.of(much), Optional.empty(), Optional.empty()),
            Optional.of(
                List.of(
                    new CsiInfo(
                        Optional.of(much), Optional.empty(), Optional.empty(), Optional.empty()))));
    Hello hello = new Hello(1, node("w1"), "p", Optional.of(much), Optional.of(much), endless);
    world.open(hello);

    assertThat(world.stored("w1").toString()).hasSizeLessThan(64_000);
    assertThat(world.stored("w1").description().hostname().orElseThrow())
        .startsWith("xxx")
        .endsWith("…");
    assertThat(world.stored("w1").description().engine().plugins().orElseThrow())
        .startsWith(plugins.get(0), plugins.get(1));
    long version = world.stored("w1").version().index();
    world.open(hello);
    assertThat(world.stored("w1").version().index()).as("said again").isEqualTo(version);
  }

  @Test
  void a_second_process_is_refused_while_one_lives_and_shown() {
    SessionId session = world.open(node("w1"));

    assertThatThrownBy(() -> world.open(hello(node("w1"), "p2")))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("another process has the session");
    assertThat(world.dispatcher.liveStatuses(world.state).get(node("w1")).message())
        .contains("was its disk copied?");

    world.dispatcher.onDisconnect(node("w1"), session);
    world.open(hello(node("w1"), "p2"));
  }

  @Test
  void a_process_that_is_silent_for_three_heartbeats_does_not_keep_another_out() {
    world.open(node("w1"));
    world.pass(3_250);

    world.open(hello(node("w1"), "p2"));
  }

  @Test
  void an_older_session_of_the_same_process_is_over() {
    SessionId first = world.open(node("w1"));
    SessionId second = world.open(node("w1"));

    assertThat(world.sendHeartbeat(node("w1"), first)).isEqualTo(HeartbeatResult.NO_SESSION);
    assertThat(world.sendHeartbeat(node("w1"), second)).isEqualTo(HeartbeatResult.ACCEPTED);
  }

  @Test
  void an_unauthenticated_client_is_refused_and_a_removed_node_is_told() {
    assertThatThrownBy(() -> world.open(node("nobody"))).hasMessageContaining("node not found");

    world.run(NodeCommands.remove(node("w1").value(), false)).orThrow();
    world.dispatcher.setTerm(7);
    assertThat(world.run(world.dispatcher.open(hello(node("w1"), "p1"), "10.0.0.1")).orThrow())
        .isInstanceOfSatisfying(
            ManagerMessage.NodeRemoved.class, told -> assertThat(told.fence().term()).isEqualTo(7));
  }

  @Test
  void another_format_is_refused_with_both_numbers() {
    Hello old =
        new Hello(9, node("w1"), "p", Optional.empty(), Optional.empty(), NodeDescription.EMPTY);

    assertThatThrownBy(() -> world.open(old)).hasMessageContaining("version 1, not 9");
  }

  /** With many secrets on a slow link, the first message takes more than three heartbeats. */
  @Test
  void an_agent_that_still_reads_its_first_message_is_waited_for() {
    SessionId session = world.open(node("w1"));
    Heartbeat reading = new Heartbeat(0, Optional.empty(), Optional.empty(), List.of());
    for (int heartbeat = 0; heartbeat < 10; heartbeat++) {
      assertThat(world.dispatcher.heartbeat(node("w1"), session, reading, 1, world.now))
          .isEqualTo(HeartbeatResult.ACCEPTED);
    }
  }

  @Test
  void an_agent_that_is_behind_for_three_heartbeats_must_start_again() {
    SessionId session = world.open(node("w1"));
    Heartbeat behind = new Heartbeat(1, Optional.empty(), Optional.empty(), List.of());

    assertThat(world.dispatcher.heartbeat(node("w1"), session, behind, 2, world.now))
        .isEqualTo(HeartbeatResult.ACCEPTED);
    assertThat(world.dispatcher.heartbeat(node("w1"), session, behind, 2, world.now))
        .isEqualTo(HeartbeatResult.ACCEPTED);
    assertThat(world.dispatcher.heartbeat(node("w1"), session, behind, 2, world.now))
        .isEqualTo(HeartbeatResult.TOO_FAR_BEHIND);
    assertThat(world.sendHeartbeat(node("w1"), session)).isEqualTo(HeartbeatResult.NO_SESSION);
  }

  @Test
  void an_agent_that_is_behind_and_goes_on_reading_keeps_its_session() {
    SessionId session = world.open(node("w1"));

    for (long taken : List.of(0L, 0L, 0L, 0L, 1L, 2L, 2L, 3L, 4L, 5L)) {
      Heartbeat heartbeat = new Heartbeat(taken, Optional.empty(), Optional.empty(), List.of());
      assertThat(world.dispatcher.heartbeat(node("w1"), session, heartbeat, taken + 2, world.now))
          .isEqualTo(HeartbeatResult.ACCEPTED);
    }
  }

  @Test
  void the_extra_heartbeats_of_an_agent_that_applies_tables_count_as_one() {
    SessionId session = world.open(node("w1"));
    Heartbeat behind =
        new Heartbeat(
            1,
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Optional.of(NetworkFixtures.report("w1")));
    for (int millis = 0; millis <= 2_000; millis += 50) {
      assertThat(world.dispatcher.heartbeat(node("w1"), session, behind, 2, world.now + millis))
          .isEqualTo(HeartbeatResult.ACCEPTED);
    }
    assertThat(world.dispatcher.heartbeat(node("w1"), session, behind, 2, world.now + 3_000))
        .isEqualTo(HeartbeatResult.TOO_FAR_BEHIND);
  }

  @Test
  void an_agent_that_refuses_this_leader_takes_no_tasks_and_is_shown_with_what_it_holds() {
    SessionId session = world.open(node("w1"));
    Fence newer = new Fence(new ClusterId(World.id("cluster")), 2, 9, 77);
    world.dispatcher.heartbeat(
        node("w1"),
        session,
        new Heartbeat(1, Optional.of(newer), Optional.empty(), List.of()),
        1,
        world.now);

    assertThat(world.dispatcher.takesTasks(node("w1"))).isFalse();
    LiveStatus shown = world.dispatcher.liveStatuses(world.state).get(node("w1"));
    assertThat(shown.state()).isEqualTo(NodeState.UNKNOWN);
    assertThat(shown.message()).contains("/2/9/77");
  }

  @Test
  void a_node_whose_engine_has_containers_of_one_that_is_down_is_shown_with_that_one() {
    SessionId session = world.ready("w1");
    world.ready("w2");
    Heartbeat heartbeat =
        new Heartbeat(1, Optional.empty(), Optional.empty(), List.of(node("stranger"), node("w2")));
    world.dispatcher.heartbeat(node("w1"), session, heartbeat, 1, world.now);
    assertThat(world.dispatcher.liveStatuses(world.state)).as("both live").isEmpty();

    while (world.stateOf("w2") != NodeState.DOWN) {
      world.dispatcher.heartbeat(node("w1"), session, heartbeat, 1, world.now);
      world.pass(250);
    }
    LiveStatus shown = world.dispatcher.liveStatuses(world.state).get(node("w1"));
    assertThat(shown.state()).isEqualTo(NodeState.READY);
    assertThat(shown.message()).contains(node("w2").value()).doesNotContain("stranger");
  }

  @Test
  void what_an_agent_has_to_say_is_shown_and_keeps_no_task_away() {
    SessionId session = world.ready("w1");
    Heartbeat heartbeat =
        new Heartbeat(
            1, Optional.empty(), Optional.empty(), List.of(), Optional.of("it has failed once"));
    world.dispatcher.heartbeat(node("w1"), session, heartbeat, 1, world.now);
    assertThat(world.dispatcher.liveStatuses(world.state))
        .containsExactly(
            Map.entry(node("w1"), new LiveStatus(NodeState.READY, "it has failed once")));
    assertThat(world.dispatcher.takesTasks(node("w1"))).isTrue();
  }

  @Test
  void what_an_agent_has_to_say_is_cut_to_what_there_is_room_for() {
    SessionId session = world.ready("w1");
    Optional<String> much = Optional.of("x".repeat(200_000));
    for (Heartbeat heartbeat :
        List.of(
            new Heartbeat(1, Optional.empty(), much, List.of()),
            new Heartbeat(1, Optional.empty(), Optional.empty(), List.of(), much))) {
      world.dispatcher.heartbeat(node("w1"), session, heartbeat, 1, world.now);
      assertThat(world.dispatcher.liveStatuses(world.state).get(node("w1")).message())
          .hasSize(ReportLimits.MAX_TEXT);
    }
  }

  @Test
  void an_agent_that_refuses_this_leader_keeps_its_session_though_it_takes_nothing() {
    SessionId session = world.open(node("w1"));
    Fence newer = new Fence(new ClusterId(World.id("cluster")), 2, 9, 77);
    Heartbeat refuses = new Heartbeat(0, Optional.of(newer), Optional.empty(), List.of());
    for (int heartbeat = 0; heartbeat < 5; heartbeat++) {
      assertThat(world.dispatcher.heartbeat(node("w1"), session, refuses, 1, world.now))
          .isEqualTo(HeartbeatResult.ACCEPTED);
    }

    assertThat(world.dispatcher.liveStatuses(world.state).get(node("w1")).message())
        .contains("/2/9/77");
  }

  @Test
  void a_new_leader_is_settled_once_every_ready_node_has_come_back() {
    world.open(node("w1"));
    world.open(node("w2"));
    world.dispatcher.newTerm(world.state, world.now);
    world.open(node("w1"));
    world.pass(250);
    assertThat(world.dispatcher.isSettled(world.state)).isFalse();

    world.open(node("w2"));
    assertThat(world.dispatcher.isSettled(world.state)).isTrue();
  }

  @Test
  void a_leader_that_was_settled_stays_so_when_a_session_is_lost() {
    world.open(node("w1"));
    world.open(node("w2"));
    world.dispatcher.newTerm(world.state, world.now);
    world.open(node("w1"));
    SessionId lost = world.open(node("w2"));
    world.pass(250);

    world.dispatcher.onDisconnect(node("w2"), lost);
    assertThat(world.dispatcher.takesTasks(node("w2"))).isFalse();
    assertThat(world.dispatcher.isSettled(world.state)).isTrue();
  }

  @Test
  void a_new_leader_waits_five_seconds_at_most_and_then_checks_what_waits() {
    world.open(node("w1"));
    world.open(node("w2"));
    world.dispatcher.newTerm(world.state, world.now);
    long since = world.now;
    world.open(node("w1"));
    while (world.now < since + 4_750) {
      world.pass(250);
    }
    assertThat(world.dispatcher.isSettled(world.state)).isFalse();
    assertThat(world.dispatcher.nextDeadlineMillis()).isLessThanOrEqualTo(since + 5_000);

    world.now = since + 5_000;
    world.dispatcher.tick(world.state, world.now);
    assertThat(world.dispatcher.isSettled(world.state)).isTrue();
    assertThat(world.dispatcher.wantsRound()).isTrue();
  }

  @Test
  void nodes_that_take_no_tasks_anyway_are_not_waited_for() {
    world.open(node("w1"));
    world.open(node("w2"));
    world.run(
        NodeCommands.update(
            node("w2").value(),
            world.stored("w2").version().index(),
            world.stored("w2").spec().withAvailability(Availability.DRAIN),
            () -> LogMembers.NONE));
    world.dispatcher.newTerm(world.state, world.now);
    world.open(node("w1"));
    assertThat(world.dispatcher.isSettled(world.state)).isTrue();
  }

  @Test
  void a_new_leader_shows_nodes_as_unknown_after_two_seconds_and_writes_nothing() {
    world.open(node("w1"));
    long index = world.state.appliedIndex();
    world.dispatcher.newTerm(world.state, world.now);
    world.pass(1_750);
    assertThat(world.dispatcher.liveStatuses(world.state)).isEmpty();

    world.pass(500);
    LiveStatus shown = world.dispatcher.liveStatuses(world.state).get(node("w1"));
    assertThat(shown.state()).isEqualTo(NodeState.UNKNOWN);
    assertThat(shown.message()).contains("leadership change");
    assertThat(world.state.appliedIndex()).isEqualTo(index);

    world.open(node("w1"));
    assertThat(world.dispatcher.liveStatuses(world.state)).isEmpty();
  }

  @Test
  void a_machine_that_was_restarted_fails_what_ran_on_it() {
    world.open(node("w1"));
    Task running = task("t1", "w1", TaskState.RUNNING);
    Task preparing = task("t2", "w1", TaskState.PREPARING);
    Task elsewhere = task("t3", "w2", TaskState.RUNNING);
    world.put(running, preparing, elsewhere);
    Hello first = hello(node("w1"), "p1");
    world.open(
        new Hello(
            1,
            first.nodeId(),
            "p1",
            Optional.of("boot-2"),
            first.probeAddress(),
            first.description()));

    assertThat(world.stored(running).state()).isEqualTo(TaskState.FAILED);
    assertThat(world.stored(running).status().err()).contains("the machine was restarted");
    assertThat(world.stored(preparing).state()).isEqualTo(TaskState.PREPARING);
    assertThat(world.stored(elsewhere).state()).isEqualTo(TaskState.RUNNING);
  }

  @Test
  void a_report_moves_a_task_on_and_never_back() {
    SessionId session = world.open(node("w1"));
    Task task = task("t1", "w1", TaskState.ASSIGNED);
    world.put(task);

    assertThat(world.report(node("w1"), session, task, TaskState.RUNNING).orThrow()).isEqualTo(1);
    assertThat(world.report(node("w1"), session, task, TaskState.PREPARING).orThrow()).isZero();
    assertThat(world.stored(task).state()).isEqualTo(TaskState.RUNNING);
    assertThat(world.stored(task).bookkeeping().statusAppliedAtMillis()).isEqualTo(world.now);
  }

  @Test
  void the_same_report_again_is_no_news() {
    SessionId session = world.open(node("w1"));
    Task task = task("t1", "w1", TaskState.ASSIGNED);
    world.put(task);
    world.report(node("w1"), session, task, TaskState.RUNNING);

    assertThat(world.report(node("w1"), session, task, TaskState.RUNNING).orThrow()).isZero();
  }

  /** An evicted task is Rejected immediately, but its replacement waits for the actual exit. */
  @Test
  void the_end_of_an_evicted_task_is_taken_once_and_leaves_it_rejected() {
    SessionId session = world.open(node("w1"));
    Task task = task("t1", "w1", TaskState.RUNNING);
    TaskStatus rejected =
        TaskStatus.of(World.WALL, TaskState.REJECTED, FrozenText.EVICTED.text())
            .withErr("constraints");
    Task evicted =
        TaskTransitions.desired(
            TaskTransitions.observed(task, rejected, world.context()),
            TaskState.SHUTDOWN,
            world.context());
    world.put(evicted);
    assertThat(world.report(node("w1"), session, task, TaskState.RUNNING).orThrow()).isZero();
    assertThat(RestartRule.isStopUnconfirmed(world.stored(task))).isTrue();

    assertThat(world.report(node("w1"), session, task, TaskState.SHUTDOWN).orThrow()).isEqualTo(1);
    assertThat(RestartRule.isStopUnconfirmed(world.stored(task))).isFalse();
    assertThat(world.stored(task).status()).isEqualTo(rejected);
    assertThat(world.report(node("w1"), session, task, TaskState.SHUTDOWN).orThrow()).isZero();
  }

  /** Each new session repeats the full status report. */
  @Test
  void what_the_leader_wrote_beside_a_status_outlives_the_same_report() {
    SessionId session = world.open(node("w1"));
    Task task = task("t1", "w1", TaskState.ASSIGNED);
    world.put(task);
    TaskStatus running = TaskStatus.of(World.WALL, TaskState.RUNNING, "started");
    Statuses report = new Statuses(true, List.of(new TaskStatusUpdate(task.id(), running)));
    world.run(world.dispatcher.report(node("w1"), session, report, () -> {}));
    world.put(
        world.stored(task).withStatus(running.withErr("did not report in time that it stopped")));

    assertThat(world.run(world.dispatcher.report(node("w1"), session, report, () -> {})).orThrow())
        .isZero();
    assertThat(world.stored(task).status().err())
        .contains("did not report in time that it stopped");

    TaskStatus ended = TaskStatus.of(World.WALL.plusMillis(1), TaskState.SHUTDOWN, "shutdown");
    Statuses end = new Statuses(false, List.of(new TaskStatusUpdate(task.id(), ended)));
    world.run(world.dispatcher.report(node("w1"), session, end, () -> {}));
    assertThat(world.stored(task).status()).isEqualTo(ended);
  }

  @Test
  void new_listeners_are_stored_but_do_not_make_a_task_younger() {
    SessionId session = world.open(node("w1"));
    Task task = task("t1", "w1", TaskState.ASSIGNED);
    world.put(task);
    TaskStatus running =
        TaskStatus.of(World.WALL, TaskState.RUNNING, "started")
            .withContainerStatus(new ContainerStatus("c", 7, 0));
    Function<List<Listener>, Task> report =
        listeners -> {
          TaskStatusUpdate update =
              new TaskStatusUpdate(task.id(), running.withListeners(Optional.of(listeners)));
          Statuses sent = new Statuses(false, List.of(update));
          Statuses read = EngineJson.log().fromJson(EngineJson.log().toJson(sent), Statuses.class);
          world.run(world.dispatcher.report(node("w1"), session, read, () -> {}));
          return world.stored(task);
        };
    Task first = report.apply(List.of());
    assertThat(first.status().containerBookkeeping().listeners()).contains(List.of());
    world.pass(1_000);

    Listener one = new Listener("::", 80);
    Task later = report.apply(List.of(one));

    assertThat(later.status().containerBookkeeping().listeners()).contains(List.of(one));
    assertThat(later.bookkeeping()).isEqualTo(first.bookkeeping());
    for (List<Listener> unfit :
        List.of(
            Collections.nCopies(Listener.MAX_PER_TASK + 1, one), List.of(new Listener("\n", 80)))) {
      assertThat(report.apply(unfit).status()).isEqualTo(running);
    }
  }

  @Test
  void a_report_takes_a_few_kilobytes_at_most_and_is_news_once() {
    SessionId session = world.open(node("w1"));
    Task task = task("t1", "w1", TaskState.ASSIGNED);
    world.put(task);
    String much = "\uD83D\uDC1D".repeat(100_000);
    List<PortConfig> ports = Collections.nCopies(10_000, onHost(80));
    TaskStatus endless =
        TaskStatus.of(World.WALL, TaskState.RUNNING, much)
            .withErr(much)
            .withContainerStatus(new ContainerStatus(much, 1, 0))
            .withPortStatus(new PortStatus(Optional.of(ports)));
    Statuses report = new Statuses(true, List.of(new TaskStatusUpdate(task.id(), endless)));

    assertThat(world.run(world.dispatcher.report(node("w1"), session, report, () -> {})).orThrow())
        .isEqualTo(1);
    TaskStatus stored = world.stored(task).status();
    assertThat(stored.err().orElseThrow())
        .hasSizeLessThanOrEqualTo(ReportLimits.MAX_TEXT)
        .endsWith("\uD83D\uDC1D…");
    assertThat(stored.message()).isEqualTo(stored.err());
    assertThat(stored.containerStatus().orElseThrow().containerId()).hasSizeLessThan(3_000);
    assertThat(stored.portStatus().ports().orElseThrow()).hasSizeBetween(300, 1_000);
    assertThat(world.run(world.dispatcher.report(node("w1"), session, report, () -> {})).orThrow())
        .isZero();
  }

  @Test
  void all_ports_that_a_service_has_on_the_node_are_told_each_for_both_families_of_addresses() {
    SessionId session = world.open(node("w1"));
    Task task = task("t1", "w1", TaskState.ASSIGNED);
    List<PortConfig> wanted = LongStream.range(1, 3_000).mapToObj(DispatcherTest::onHost).toList();
    world.put(ContainerSpec.EMPTY, Optional.of(EndpointSpec.EMPTY.withPorts(wanted)), task);
    List<PortConfig> bound = wanted.stream().flatMap(port -> Stream.of(port, port)).toList();
    TaskStatus running =
        TaskStatus.of(World.WALL, TaskState.RUNNING, "started")
            .withPortStatus(new PortStatus(Optional.of(bound)));

    Statuses report = new Statuses(true, List.of(new TaskStatusUpdate(task.id(), running)));
    world.run(world.dispatcher.report(node("w1"), session, report, () -> {})).orThrow();
    assertThat(world.stored(task).status()).isEqualTo(running);
  }

  private static PortConfig onHost(long port) {
    return new PortConfig(
        Optional.empty(),
        Optional.of("tcp"),
        Optional.of(port),
        Optional.of(port),
        Optional.of("host"),
        Extra.NONE);
  }

  @Test
  void what_is_no_task_of_the_node_is_skipped_and_costs_the_others_in_the_report_nothing() {
    SessionId session = world.open(node("w1"));
    Task foreign = task("t1", "w2", TaskState.RUNNING);
    Task mine = task("t2", "w1", TaskState.RUNNING);
    Task unknown = task("t9", "w1", TaskState.RUNNING);
    world.put(foreign, mine);
    TaskStatus failed = TaskStatus.of(World.WALL, TaskState.FAILED, "failed");
    Statuses report =
        new Statuses(
            true,
            Stream.of(foreign, unknown, mine)
                .map(task -> new TaskStatusUpdate(task.id(), failed))
                .toList());

    assertThat(world.run(world.dispatcher.report(node("w1"), session, report, () -> {})).orThrow())
        .isEqualTo(1);
    assertThat(world.stored(mine).state()).isEqualTo(TaskState.FAILED);
    assertThat(world.stored(foreign).state()).isEqualTo(TaskState.RUNNING);
  }

  @Test
  void a_report_outside_the_session_is_refused() {
    SessionId old = world.open(node("w1"));
    world.open(node("w1"));
    Task task = task("t1", "w1", TaskState.ASSIGNED);
    world.put(task);

    assertThatThrownBy(() -> world.report(node("w1"), old, task, TaskState.RUNNING).orThrow())
        .hasMessageContaining("session invalid");
  }

  @Test
  void a_session_tells_the_managers_that_take_part_in_the_log() {
    world.withManagers("m2");
    world
        .run(
            RoleCommands.forceNewEpoch(
                World.M1, 2, "m1:1", new RaftMembership.Voter(World.M1 + ".1", "m1:2")))
        .orThrow();
    ManagerMessage.SessionStarted started =
        (ManagerMessage.SessionStarted)
            world.run(world.dispatcher.open(hello(node("w1"), "p1"), "10.0.0.1")).orThrow();

    assertThat(started.managers()).extracting(m -> m.nodeId()).containsExactly(World.M1);
    assertThat(started.heartbeatPeriod()).hasSeconds(1);
  }

  /** The managers of the node's epoch may be alive. It must not go Down while it waits for them. */
  @Test
  void a_node_that_follows_an_earlier_epoch_gets_no_session_and_is_not_down() {
    world.open(node("w1"));
    world.run(
        RoleCommands.forceNewEpoch(
            World.M1, 2, "m1:1", new RaftMembership.Voter(World.M1 + ".1", "m1:2")));
    world.dispatcher.newTerm(world.state, world.now);
    Hello hello = hello(node("w1"), "p1");

    for (int i = 0; i < 30; i++) {
      assertThat(
              world
                  .run(world.dispatcher.open(hello.withEpoch(OptionalLong.of(1)), "10.0.0.1"))
                  .orThrow())
          .isEqualTo(new ManagerMessage.LaterLife(2));
      world.pass(2_000);
    }

    assertThat(world.dispatcher.sessions()).isEmpty();
    assertThat(world.state.nodes().get(node("w1")).orElseThrow().status().state())
        .isEqualTo(NodeState.READY);
    world.open(hello);
  }

  @Test
  void a_worker_cannot_leave_a_new_cluster_without_a_higher_epoch() {
    SessionId session = world.open(node("w1"));
    for (long epoch : new long[] {5_000_000_000L, Long.MAX_VALUE}) {
      Fence held = new Fence(new ClusterId("c".repeat(25)), epoch, 1, 1);
      Heartbeat refuses = new Heartbeat(0, Optional.of(held), Optional.empty(), List.of());
      world.dispatcher.heartbeat(node("w1"), session, refuses, 1, world.now);
    }
    assertThat(world.dispatcher.highestEpoch()).isEqualTo(5_000_000_000L);
  }
}
