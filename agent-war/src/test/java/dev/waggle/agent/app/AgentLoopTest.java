package dev.waggle.agent.app;

import static dev.waggle.agent.core.TestTasks.NODE;
import static dev.waggle.agent.core.TestTasks.fence;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.process.ProcessEngine;
import dev.waggle.agent.adapter.managerlink.PlainManagers;
import dev.waggle.agent.adapter.managerlink.TestManager;
import dev.waggle.agent.adapter.observe.AgentCondition;
import dev.waggle.agent.adapter.store.ImageFile;
import dev.waggle.agent.adapter.store.LocalTaskStore;
import dev.waggle.agent.app.logs.LogKeeper;
import dev.waggle.agent.app.network.NetworkCoordinator;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.image.Answers;
import dev.waggle.agent.core.image.ImageNotes;
import dev.waggle.agent.core.image.ImageStore;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Release;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.node.RemovedImages;
import dev.waggle.model.object.node.TlsInfo;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.FileTarget;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.task.Listener;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.node.AgentDirectory;
import dev.waggle.node.LastLeader;
import dev.waggle.node.MembershipFile;
import dev.waggle.node.NodeDirectory;
import dev.waggle.node.RestoreFiles;
import dev.waggle.protocol.AgentMessage.Hello;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.AssignmentChange;
import dev.waggle.protocol.AssignmentSet;
import dev.waggle.protocol.Epoch;
import dev.waggle.protocol.Fence;
import dev.waggle.protocol.ManagerMessage;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.RefusedRestores.Refusal;
import dev.waggle.protocol.RefusedRestores.WayBack;
import dev.waggle.protocol.StopNotice;
import dev.waggle.protocol.TaskStatusUpdate;
import dev.waggle.protocol.logs.LogRules;
import dev.waggle.protocol.network.NetworkTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the whole agent without CDI: real processes, real files, and HTTP to a fake manager. */
@EnabledOnOs(OS.LINUX)
class AgentLoopTest {
  private final UsageMeter meter = new UsageMeter(new FakeGauges(), Duration.ofMillis(200));
  private final NetworkCoordinator networks = new NetworkCoordinator();

  private static final Duration BUDGET = Duration.ofSeconds(60);
  private static final int FIRST =
      500_000_000 + (int) (ProcessHandle.current().pid() % 1_000_000) * 1_000;

  @TempDir Path data;

  private final List<Error> faults = new CopyOnWriteArrayList<>();
  private final AgentCondition condition = new AgentCondition();
  private volatile Runnable whileDialing = () -> {};
  private volatile Optional<List<Listener>> listeners = Optional.of(List.of());
  private TestManager manager;
  private ProcessEngine processes;
  private Engine engine;
  private AgentSupervisor loop;

  @BeforeEach
  void start() throws IOException {
    // If the node runs as root, its tasks run as "nobody" and need access to this directory.
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx--x--x"));
    manager = new TestManager('a');
    processes = new ProcessEngine(data.resolve("agent/tasks"), "boot-1");
    engine = processes;
    loop = agent();
  }

  @AfterEach
  void stop() throws IOException {
    leave();
    await().atMost(BUDGET).until(() -> engine.tasksOf(NODE).isEmpty());
    loop.close();
    meter.close();
    manager.close();
  }

  private AgentSupervisor agent() {
    AgentSupervisor started =
        new AgentSupervisor(
            AgentConfigTest.from(
                Map.of(
                    "waggle.data.dir", data.toString(),
                    "waggle.runtime", "process",
                    "waggle.hostname", "waggle-1",
                    "waggle.cpus", "1")),
            new AgentPorts(
                engine,
                BreakerTest.calls(),
                Runnable::run,
                (_, _) -> dial(),
                new LocalTaskStore(data),
                new NodeDirectory(data),
                condition,
                networks,
                ImageStore.NONE,
                () -> {},
                meter,
                _ -> listeners,
                Optional.empty(),
                new LogKeeper(data, processes)));
    started.start();
    return started;
  }

  private AgentPorts.Link dial() {
    Optional<Error> fault = faults.isEmpty() ? Optional.empty() : Optional.of(faults.removeFirst());
    fault.ifPresent(AgentLoopTest::raise);
    whileDialing.run();
    return new AgentPorts.Link(PlainManagers.dial(), TlsInfo.EMPTY);
  }

  private static void raise(Error fault) {
    throw fault;
  }

  private void join() throws IOException {
    join("");
  }

  private void join(String renewal) throws IOException {
    join(renewal, TestTasks.worker(manager.address()));
  }

  private void join(String renewal, NodeIdentity self) throws IOException {
    Map<String, Payload> files = new TreeMap<>();
    for (String pem : List.of("cert.pem", "key.pem", "ca.pem")) {
      files.put(pem, Payload.of((pem + renewal).getBytes(StandardCharsets.UTF_8)));
    }
    byte[] identity = EngineJson.log().toJsonBytes(self);
    files.put(NodeDirectory.IDENTITY, Payload.of(identity));
    write(new MembershipFile(MembershipFile.FORMAT, true, files));
  }

  private void leave() throws IOException {
    write(new MembershipFile(MembershipFile.FORMAT, true, Map.of()));
  }

  private void write(MembershipFile membership) throws IOException {
    Path node = Files.createDirectories(data.resolve("node"));
    Path fresh = node.resolve(MembershipFile.NAME + ".new");
    Files.write(fresh, membership.toBytes());
    Files.move(fresh, node.resolve(MembershipFile.NAME), StandardCopyOption.ATOMIC_MOVE);
  }

  private static AssignedTask task(int number, TaskState desired, String script) {
    return TestTasks.assigned(
        FIRST + number,
        desired,
        ContainerSpec.of("alpine").withCommand(List.of("sh", "-c", script)));
  }

  private static TaskId id(int number) {
    return TestTasks.id(FIRST + number);
  }

  private void say(AssignedTask... tasks) {
    manager.send(complete(fence(1, 5), tasks));
  }

  private void awaitSession(int number) {
    await().atMost(BUDGET).until(() -> manager.hellos.size() >= number);
  }

  private Optional<TaskStatus> reported(TaskId task) {
    return manager.reports.stream()
        .flatMap(report -> report.updates().stream())
        .filter(update -> update.taskId().equals(task))
        .map(TaskStatusUpdate::status)
        .reduce((_, later) -> later);
  }

  private void awaitReport(TaskId task, TaskState state) {
    await()
        .atMost(BUDGET)
        .untilAsserted(
            () -> assertThat(reported(task)).get().extracting(TaskStatus::state).isEqualTo(state));
  }

  @Test
  void heartbeats_carry_the_usage_of_the_tasks_that_run() throws IOException {
    meter.start();
    join();
    awaitSession(1);
    say(task(1, TaskState.RUNNING, "sleep 100"), task(2, TaskState.READY, "sleep 100"));
    awaitReport(id(2), TaskState.READY);
    manager.heartbeats.clear();

    await()
        .atMost(BUDGET)
        .untilAsserted(() ->
            assertThat(manager.heartbeats.stream().flatMap(heartbeat -> heartbeat.usage().stream()))
                .anySatisfy(sample -> assertThat(sample.tasks()).containsOnlyKeys(id(1))));
  }

  @Test
  void a_withdrawn_tasks_output_is_kept_until_the_leader_turns_that_off() throws IOException {
    join();
    awaitSession(1);
    say(task(1, TaskState.RUNNING, "echo order 1234"));
    awaitReport(id(1), TaskState.COMPLETE);
    say();
    await().atMost(BUDGET).until(() -> engine.tasksOf(NODE).isEmpty());
    Path kept = data.resolve("agent/logs/" + NODE + "/_/web");
    assertThat(kept).isDirectoryContaining("glob:**.gz");

    LogRules off = new LogRules(false, Duration.ofDays(1), 1 << 20, List.of());
    manager.send(
        new ManagerMessage.Complete(
            new AssignmentSet(fence(1, 6), 2, List.of(), List.of(), List.of(), Optional.of(off))));
    await().atMost(BUDGET).until(() -> !Files.exists(kept));
  }

  private Optional<List<Listener>> reportedListeners(int number) {
    return reported(id(number)).flatMap(status -> status.containerBookkeeping().listeners());
  }

  @Test
  void a_sites_task_reports_its_listeners_from_its_start_and_after_a_restart() throws IOException {
    join();
    awaitSession(1);
    AssignedTask site =
        task(1, TaskState.RUNNING, "sleep 100")
            .withServiceLabels(Map.of("traefik.http.routers.a.rule", "Host(`a.test`)"));
    say(site, task(2, TaskState.RUNNING, "sleep 100"));
    awaitReport(id(1), TaskState.RUNNING);
    awaitReport(id(2), TaskState.RUNNING);
    assertThat(manager.reports.stream().flatMap(report -> report.updates().stream()))
        .filteredOn(update -> update.status().state() == TaskState.RUNNING)
        .allMatch(update ->
            update.status().containerBookkeeping().listeners().isPresent()
                == update.taskId().equals(id(1)));

    listeners = Optional.of(List.of(new Listener("::", 80)));
    await().atMost(BUDGET).until(() -> reportedListeners(1).equals(listeners));

    loop.close();
    listeners = Optional.of(List.of());
    loop = agent();
    await().atMost(BUDGET).until(() -> reportedListeners(1).equals(listeners));
  }

  @Test
  void a_task_that_had_to_be_killed_says_so() throws IOException {
    join();
    awaitSession(1);
    ContainerSpec stubborn =
        EngineJson.api()
            .fromJson("{\"Image\":\"alpine\",\"StopGracePeriod\":1000000000}", ContainerSpec.class)
            .withCommand(List.of("sh", "-c", "trap '' TERM; sleep 100"));
    AssignedTask task = TestTasks.assigned(FIRST + 1, TaskState.RUNNING, stubborn);
    say(task);
    awaitReport(id(1), TaskState.RUNNING);
    long pid = reported(id(1)).orElseThrow().containerStatus().orElseThrow().pid();
    await()
        .atMost(BUDGET)
        .until(() ->
            ProcessHandle.of(pid).stream()
                .flatMap(first -> Stream.concat(Stream.of(first), first.descendants()))
                .anyMatch(one -> one.info().commandLine().orElse("").matches("\\S*sleep 100")));

    manager.send(
        new ManagerMessage.Incremental(
            new AssignmentChange(
                fence(1, 6),
                2,
                List.of(task.withTask(task.task().withDesiredState(TaskState.SHUTDOWN))),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of())));

    awaitReport(id(1), TaskState.SHUTDOWN);
    assertThat(reported(id(1)).orElseThrow().containerBookkeeping().kill()).isPresent();
  }

  @Test
  void a_joined_node_introduces_itself_with_its_share_of_the_host() throws IOException {
    join();
    awaitSession(1);
    Hello hello = manager.hellos.getFirst();
    assertThat(hello.nodeId()).isEqualTo(NODE);
    assertThat(hello.description().hostname()).contains("waggle-1");
    assertThat(hello.description().resources().nanoCpusOrZero()).isEqualTo(1_000_000_000L);
    assertThat(hello.probeAddress()).get().asString().startsWith("127.0.0.1:");
    await().atMost(BUDGET).until(() -> !manager.reports.isEmpty());
    assertThat(manager.reports.getFirst().full()).isTrue();
  }

  @Test
  void tasks_are_run_stopped_and_removed_as_the_managers_say() throws IOException {
    join();
    awaitSession(1);
    say(
        task(1, TaskState.RUNNING, "sleep 100"),
        task(2, TaskState.RUNNING, "exit 3"),
        task(3, TaskState.RUNNING, "exit 0"));
    awaitReport(id(1), TaskState.RUNNING);
    awaitReport(id(2), TaskState.FAILED);
    awaitReport(id(3), TaskState.COMPLETE);
    assertThat(reported(id(2)).orElseThrow().err()).contains("task: non-zero exit (3)");
    manager.send(
        new ManagerMessage.Incremental(
            new AssignmentChange(
                fence(1, 6),
                2,
                List.of(task(1, TaskState.SHUTDOWN, "sleep 100")),
                List.of(id(2)),
                List.of(),
                List.of(),
                List.of(),
                List.of())));
    awaitReport(id(1), TaskState.SHUTDOWN);
    await()
        .atMost(BUDGET)
        .untilAsserted(
            () -> assertThat(engine.tasksOf(NODE)).containsExactlyInAnyOrder(id(1), id(3)));
    await()
        .atMost(BUDGET)
        .until(() -> manager.heartbeats.stream().anyMatch(heartbeat -> heartbeat.sequence() == 2));
  }

  @Test
  void after_a_restart_running_tasks_are_taken_over_and_ends_meanwhile_are_noticed()
      throws IOException {
    join();
    awaitSession(1);
    say(
        task(1, TaskState.RUNNING, "sleep 100"),
        task(2, TaskState.RUNNING, "while [ ! -e " + data + "/go ]; do sleep 0.1; done; exit 4"));
    awaitReport(id(1), TaskState.RUNNING);
    awaitReport(id(2), TaskState.RUNNING);
    long pid = reported(id(1)).orElseThrow().containerStatus().orElseThrow().pid();
    loop.close();
    Files.createFile(data.resolve("go"));
    manager.reports.clear();
    loop = agent();
    awaitReport(id(2), TaskState.FAILED);
    awaitReport(id(1), TaskState.RUNNING);
    assertThat(reported(id(1)).orElseThrow().containerStatus().orElseThrow().pid()).isEqualTo(pid);
    assertThat(ProcessHandle.of(pid)).isPresent();
  }

  @Test
  void a_node_that_goes_back_from_a_restore_keeps_its_tasks_and_reports_a_refused_one()
      throws IOException {
    AssignedTask kept = task(1, TaskState.RUNNING, "sleep 100");
    join("", TestTasks.worker(manager.address()).withEpoch(new Epoch(9, "restored")));
    awaitSession(1);
    manager.send(complete(new Fence(TestTasks.SWARM, 9, 1, 5), kept));
    awaitReport(id(1), TaskState.RUNNING);
    long pid = reported(id(1)).orElseThrow().containerStatus().orElseThrow().pid();
    await().atMost(BUDGET).until(() -> LastLeader.file(data).read().isPresent());

    try (TestManager original = new TestManager('b')) {
      manager.answerFromLaterEpoch(9);
      Optional<WayBack> back = Optional.of(new WayBack(1, original.address()));
      RestoreFiles.write(
          data,
          RestoreFiles.refused(data, NODE)
              .with(new Refusal(9, manager.address().addr(), Instant.now(), back))
              .with(new Refusal(10, "drill:2377", Instant.now(), Optional.empty())));
      await().atMost(BUDGET).until(() -> !original.heartbeats.isEmpty());
      assertThat(original.hellos.getFirst().epoch()).hasValue(1);
      original.send(
          complete(
              new Fence(TestTasks.SWARM, 1, 3, 2), kept, task(2, TaskState.RUNNING, "sleep 100")));
      await().atMost(BUDGET).until(() -> engine.tasksOf(NODE).contains(id(2)));

      assertThat(ProcessHandle.of(pid)).isPresent();
      assertThat(new AgentDirectory(data).fence().orElseThrow().epoch()).isEqualTo(1);
      assertThat(original.heartbeats)
          .anyMatch(heartbeat -> heartbeat.remark().orElse("").contains("restore at drill:2377"));
    }
  }

  @Test
  void a_leader_before_0_6_is_told_so_and_still_obeyed() throws IOException {
    join();
    awaitSession(1);
    manager.send(complete(fence(1, 5), task(1, TaskState.RUNNING, "sleep 100")));
    awaitReport(id(1), TaskState.RUNNING);
    Optional<String> line = Optional.of(Release.tooOld("the leader"));
    await().atMost(BUDGET).until(() -> manager.heartbeats.getLast().remark().equals(line));

    manager.send(
        new ManagerMessage.Complete(
            new AssignmentSet(
                fence(1, 6), 2, List.of(), List.of(), List.of(), Optional.of(LogRules.DEFAULT))));
    await().atMost(BUDGET).until(() -> manager.heartbeats.getLast().remark().isEmpty());
  }

  private static ManagerMessage complete(Fence fence, AssignedTask... tasks) {
    return new ManagerMessage.Complete(
        new AssignmentSet(fence, 1, List.of(tasks), List.of(), List.of(), Optional.empty()));
  }

  /** This error occurs when a class is loaded while the server closes its archive. */
  @Test
  void an_error_ends_no_agent_for_good_and_the_managers_are_told() throws IOException {
    faults.add(new NoClassDefFoundError("zip file closed"));
    faults.add(new NoClassDefFoundError("zip file closed, again"));
    join();
    awaitSession(1);
    assertThat(faults).isEmpty();
    say(task(1, TaskState.RUNNING, "while :; do sleep 1; done"));
    awaitReport(id(1), TaskState.RUNNING);
    assertThat(manager.heartbeats)
        .anySatisfy(heartbeat ->
            assertThat(heartbeat.remark()).get().asString().contains("zip file closed"));
  }

  @Test
  void a_thread_that_has_died_for_good_is_told_to_the_check_and_the_managers() throws IOException {
    join();
    awaitSession(1);

    condition.watchThread("networks", () -> false);

    Optional<String> why =
        Optional.of("the agent's thread for networks has died: restart the node");
    await().atMost(BUDGET).until(() -> condition.current().notReady().equals(why));
    await()
        .atMost(BUDGET)
        .until(() ->
            manager.heartbeats.stream().anyMatch(heartbeat -> heartbeat.notReady().equals(why)));
  }

  @Test
  void tasks_run_on_without_managers_and_what_happened_is_told_later() throws IOException {
    join();
    awaitSession(1);
    say(task(1, TaskState.RUNNING, "while [ ! -e " + data + "/go ]; do sleep 0.1; done; exit 4"));
    awaitReport(id(1), TaskState.RUNNING);
    manager.refuseReports(true);
    Files.createFile(data.resolve("go"));
    await()
        .atMost(BUDGET)
        .until(() ->
            new LocalTaskStore(data).tasks().stream().allMatch(t -> t.state() == TaskState.FAILED));
    assertThat(reported(id(1)).orElseThrow().state()).isEqualTo(TaskState.RUNNING);
    manager.refuseReports(false);
    awaitReport(id(1), TaskState.FAILED);
  }

  @Test
  void a_new_session_begins_with_a_full_report_and_a_complete_set_again() throws IOException {
    join();
    awaitSession(1);
    say(task(1, TaskState.RUNNING, "sleep 100"));
    awaitReport(id(1), TaskState.RUNNING);
    manager.reports.clear();
    manager.endSession();
    awaitSession(2);
    await().atMost(BUDGET).until(() -> !manager.reports.isEmpty());
    assertThat(manager.reports.getFirst().full()).isTrue();
    awaitReport(id(1), TaskState.RUNNING);
    say();
    await().atMost(BUDGET).until(() -> engine.tasksOf(NODE).isEmpty());
  }

  @Test
  void a_missing_message_leads_to_a_new_session() throws IOException {
    join();
    awaitSession(1);
    say();
    manager.send(
        new ManagerMessage.Incremental(
            new AssignmentChange(
                fence(1, 9), 5, List.of(), List.of(), List.of(), List.of(), List.of(), List.of())));
    awaitSession(2);
  }

  private static boolean isWatched() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread -> thread.getName().equals("waggle-process-watch"));
  }

  private List<StopNotice> stopNotices() {
    return manager.reports.stream().flatMap(report -> report.stopNotice().stream()).toList();
  }

  @Test
  void a_process_that_stops_says_so_and_one_whose_node_leaves_says_that() throws IOException {
    join();
    awaitSession(1);
    loop.close();
    assertThat(stopNotices()).containsExactly(StopNotice.STOPPING);
    await("end of its watch").atMost(BUDGET).until(() -> !isWatched());
    loop = agent();
    awaitSession(2);
    leave();
    await().atMost(BUDGET).until(() -> stopNotices().size() == 2);
    assertThat(stopNotices()).endsWith(StopNotice.LEAVING);
  }

  @Test
  void at_a_shutdown_the_node_stays_until_it_has_reported_the_stops_that_the_leader_wants()
      throws IOException {
    join();
    awaitSession(1);
    String slow = "trap 'sleep 4; exit' TERM; sleep 100 & wait";
    say(task(1, TaskState.RUNNING, slow), task(2, TaskState.RUNNING, "sleep 100"));
    awaitReport(id(1), TaskState.RUNNING);
    awaitReport(id(2), TaskState.RUNNING);
    say(task(1, TaskState.SHUTDOWN, slow), task(2, TaskState.RUNNING, "sleep 100"));

    loop.handOver();

    assertThat(manager.reports).anyMatch(report -> report.shutdown().orElse(false));
    assertThat(reported(id(1)).map(TaskStatus::state)).contains(TaskState.SHUTDOWN);
    assertThat(engine.runningTasks(NODE)).containsOnlyKeys(id(2));
  }

  /** An interrupt closes the file that its thread reads or writes. */
  @Test
  void a_stop_that_breaks_off_the_agents_work_is_told_all_the_same() throws IOException {
    join();
    awaitSession(1);
    CompletableFuture<Void> busy = new CompletableFuture<>();
    whileDialing =
        () -> {
          busy.complete(null);
          while (!Thread.currentThread().isInterrupted()) {
            LockSupport.park();
          }
          throw new UncheckedIOException(new ClosedByInterruptException());
        };
    join("renewed");
    await().atMost(BUDGET).until(busy::isDone);

    loop.close();

    assertThat(stopNotices()).containsExactly(StopNotice.STOPPING);
  }

  @Test
  void where_it_is_probed_is_kept_for_the_next_start_until_the_node_leaves() throws IOException {
    Path probe = data.resolve("agent/probe");
    join();
    await().atMost(BUDGET).until(() -> Files.exists(probe));
    assertThat(Files.readString(probe))
        .isEqualTo(NODE + " " + manager.hellos.getFirst().probeAddress().orElseThrow() + "\n");

    leave();
    await().atMost(BUDGET).until(() -> Files.notExists(probe));
  }

  @Test
  void a_node_that_leaves_stops_and_removes_all_its_tasks() throws IOException {
    join();
    awaitSession(1);
    say(task(1, TaskState.RUNNING, "sleep 100"), task(2, TaskState.RUNNING, "exit 3"));
    awaitReport(id(1), TaskState.RUNNING);
    awaitReport(id(2), TaskState.FAILED);
    leave();
    await().atMost(BUDGET).until(() -> engine.tasksOf(NODE).isEmpty());
    await().atMost(BUDGET).until(() -> new LocalTaskStore(data).tasks().isEmpty());
    assertThat(new LocalTaskStore(data).fence()).isEmpty();
  }

  @Test
  void a_node_whose_identity_is_damaged_or_gone_goes_on_also_after_a_restart() throws IOException {
    join();
    awaitSession(1);
    say(task(1, TaskState.RUNNING, "sleep 100"));
    awaitReport(id(1), TaskState.RUNNING);
    long pid = reported(id(1)).orElseThrow().containerStatus().orElseThrow().pid();

    Files.writeString(data.resolve("node").resolve(MembershipFile.NAME), "{\"Format\":2,");
    manager.heartbeats.clear();
    await().atMost(BUDGET).until(() -> manager.heartbeats.size() >= 3);
    loop.close();
    Files.delete(data.resolve("node").resolve(MembershipFile.NAME));
    manager.reports.clear();
    loop = agent();
    await().pollDelay(Duration.ofSeconds(1)).until(() -> true);
    assertThat(ProcessHandle.of(pid)).as("a file that is gone is no leave").isPresent();
    assertThat(engine.tasksOf(NODE)).containsExactly(id(1));

    join();
    awaitReport(id(1), TaskState.RUNNING);
    assertThat(reported(id(1)).orElseThrow().containerStatus().orElseThrow().pid()).isEqualTo(pid);
  }

  @Test
  void a_refusal_of_its_key_is_noted_until_the_next_session() throws IOException {
    manager.refuseKey(true);
    join();
    await().atMost(BUDGET).until(() -> new AgentDirectory(data).isUnlisted(NODE));

    manager.refuseKey(false);
    await().atMost(BUDGET).until(() -> !new AgentDirectory(data).isUnlisted(NODE));
  }

  @Test
  void a_node_that_was_removed_stops_and_removes_all_its_tasks() throws IOException {
    join();
    awaitSession(1);
    say(task(1, TaskState.RUNNING, "sleep 100"));
    awaitReport(id(1), TaskState.RUNNING);
    manager.send(new ManagerMessage.NodeRemoved(fence(1, 4)));
    awaitSession(2);
    assertThat(engine.tasksOf(NODE)).as("an old leader is not heard").containsExactly(id(1));
    manager.send(new ManagerMessage.NodeRemoved(fence(1, 6)));
    await().atMost(BUDGET).until(() -> engine.tasksOf(NODE).isEmpty());
    await().atMost(BUDGET).until(() -> new AgentDirectory(data).isRemoved(NODE));
  }

  @Test
  void an_image_that_was_noted_before_a_restart_is_swept_when_the_leader_says_so()
      throws IOException {
    loop.close();
    ImageFile file = new ImageFile(data);
    ImageNotes notes =
        new ImageNotes(
            List.of(new ImageNotes.Note("old", List.of("app:1"), 1, 120_000)),
            Map.of(id(1), "other"),
            RemovedImages.NONE);
    file.write(notes);
    assertThat(file.read()).isEqualTo(notes);
    join();
    loop = agent();
    awaitSession(1);
    say();
    await()
        .atMost(BUDGET)
        .until(() -> {
          manager.heartbeats.stream()
              .flatMap(heartbeat -> heartbeat.images().stream())
              .reduce((_, newer) -> newer)
              .ifPresent(open -> manager.send(Answers.all(open, Duration.ofMinutes(1))));
          return file.read().images().isEmpty();
        });
  }

  @Test
  void what_a_former_self_left_is_told_to_the_managers_and_goes_when_they_say_so()
      throws IOException {
    AssignedTask left = task(1, TaskState.RUNNING, "sleep 100");
    NodeId former = new NodeId("f".repeat(25));
    AssignedTask its =
        new AssignedTask(
            left.task().withNodeId(former), left.serviceName(), List.of(), Optional.empty());
    engine.pull(its);
    engine.create(its);
    engine.start(its);
    join();
    awaitSession(1);
    say();
    await()
        .atMost(BUDGET)
        .until(() -> manager.heartbeats.stream().anyMatch(b -> b.beside().equals(List.of(former))));
    assertThat(engine.tasksOf(former)).containsExactly(id(1));
    manager.send(new ManagerMessage.NodesGone(fence(1, 6), List.of(former)));
    await().atMost(BUDGET).until(() -> engine.tasksOf(former).isEmpty());
  }

  @Test
  void a_task_of_the_time_before_that_is_slow_to_stop_costs_the_others_nothing_after_a_restart()
      throws IOException {
    join();
    awaitSession(1);
    say(task(1, TaskState.RUNNING, "sleep 100"));
    awaitReport(id(1), TaskState.RUNNING);
    long pid = reported(id(1)).orElseThrow().containerStatus().orElseThrow().pid();
    loop.close();
    AssignedTask slow =
        task(
            2, TaskState.RUNNING, "trap '' TERM; while [ ! -e " + data + "/go ]; do sleep 1; done");
    NodeId former = new NodeId("f".repeat(25));
    AssignedTask its =
        new AssignedTask(
            slow.task().withNodeId(former), slow.serviceName(), List.of(), Optional.empty());
    engine.create(its);
    engine.start(its);
    TaskStatus ran = reported(id(1)).orElseThrow();
    new LocalTaskStore(data).put(List.of(new LocalTask(its, ran, true)));
    manager.reports.clear();

    loop = agent();
    awaitReport(id(1), TaskState.RUNNING);
    assertThat(reported(id(1)).orElseThrow().containerStatus().orElseThrow().pid()).isEqualTo(pid);
    assertThat(reported(id(2))).as("it is nothing to this swarm").isEmpty();
    Files.createFile(data.resolve("go"));
    await().atMost(BUDGET).until(() -> engine.tasksOf(former).isEmpty());
    assertThat(engine.tasksOf(NODE)).containsExactly(id(1));
  }

  @Test
  void an_old_leader_is_not_obeyed_and_hears_why() throws IOException {
    join();
    awaitSession(1);
    say(task(1, TaskState.RUNNING, "sleep 100"));
    awaitReport(id(1), TaskState.RUNNING);
    manager.send(
        new ManagerMessage.Complete(
            new AssignmentSet(fence(0, 9), 2, List.of(), List.of(), List.of(), Optional.empty())));
    await()
        .atMost(BUDGET)
        .until(() ->
            manager.heartbeats.stream()
                .anyMatch(heartbeat -> heartbeat.refused().equals(Optional.of(fence(1, 5)))));
    assertThat(engine.tasksOf(NODE)).containsExactly(id(1));
  }

  @Test
  void bytes_of_secrets_reach_the_container_and_no_file_of_the_node() throws IOException {
    loop.close();
    WillingEngine willing = new WillingEngine();
    engine = willing;
    loop = agent();
    join();
    awaitSession(1);
    FileTarget file =
        new FileTarget(
            Optional.of("pw"), Optional.of("0"), Optional.of("0"), Optional.of(292L), Extra.NONE);
    SecretId id = new SecretId("p".repeat(25));
    SecretReference reference =
        new SecretReference(
            Optional.of(file), Optional.of(id.value()), Optional.of("pw"), Extra.NONE);
    SecretSpec spec =
        new SecretSpec(
            Optional.of("pw"),
            Optional.empty(),
            Optional.of(Payload.of("hunter2".getBytes(StandardCharsets.UTF_8))),
            Optional.empty(),
            Optional.empty(),
            Extra.NONE);
    AssignedTask task =
        TestTasks.assigned(
            FIRST + 1,
            TaskState.RUNNING,
            ContainerSpec.of("alpine").withSecrets(List.of(reference)));
    Secret secret = new Secret(id, Version.NONE, TestTasks.THEN, TestTasks.THEN, spec);
    manager.send(
        new ManagerMessage.Complete(
            new AssignmentSet(
                fence(1, 5), 1, List.of(task), List.of(secret), List.of(), Optional.empty())));
    awaitReport(id(1), TaskState.RUNNING);

    assertThat(willing.given.get(id(1)).getFirst().bytes().bytes()).asString().isEqualTo("hunter2");
    try (Stream<Path> files = Files.walk(data)) {
      for (Path kept : files.filter(Files::isRegularFile).toList()) {
        String content = Files.readString(kept, StandardCharsets.ISO_8859_1);
        assertThat(content).as(kept.toString()).doesNotContain("hunter2", "aHVudGVyMg");
      }
    }
  }

  @Test
  void a_network_table_from_below_the_fence_is_not_taken() throws IOException {
    join();
    awaitSession(1);
    say();

    manager.send(new ManagerMessage.Networks(fence(0, 9), true, NetworkTable.EMPTY, List.of()));
    manager.send(new ManagerMessage.Networks(fence(1, 6), false, NetworkTable.EMPTY, List.of()));

    awaitSession(2); // the agent has no table to apply the change to
  }
}
