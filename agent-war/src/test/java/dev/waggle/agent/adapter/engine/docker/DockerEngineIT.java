package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.Container;
import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.ContainerView.Health;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.json.EngineJson;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.Kill;
import dev.waggle.model.task.Listener;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.EarlyChecks;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DockerEngineIT extends MountScenes {
  private static Optional<LocalDockerd> dockerd = Optional.empty();
  private static Optional<DockerEngine> connected = Optional.empty();

  private final DockerEngine engine = connected.orElseThrow();

  @BeforeAll
  static void start_an_engine() throws IOException, InterruptedException {
    Optional<String> missing = LocalDockerd.missing();
    assumeTrue(missing.isEmpty(), () -> "no Docker Engine can be started here: " + missing.get());
    dockerd = Optional.of(LocalDockerd.start());
    connected =
        Optional.of(new DockerEngine(dockerd.get().address(), dockerd.get().directory(), FILES));
  }

  @AfterAll
  static void stop_it() throws IOException, InterruptedException {
    if (connected.isPresent()) {
      connected.get().close();
    }
    if (dockerd.isPresent()) {
      dockerd.get().close();
    }
  }

  @Override
  protected Engine engine() {
    return engine;
  }

  @Override
  LocalDockerd dockerd() {
    return dockerd.orElseThrow();
  }

  @Override
  protected String image() {
    return LocalDockerd.IMAGE;
  }

  private InspectContainerResponse inspected(AssignedTask task) throws IOException {
    try (DockerClient client = dockerd.orElseThrow().client()) {
      return client.inspectContainerCmd(view(task).id()).exec();
    }
  }

  @Test
  void name_and_labels_are_those_of_the_reference() throws IOException {
    AssignedTask task = running("sleep 100");
    InspectContainerResponse container = inspected(task);
    assertThat(container.getName())
        .isEqualTo("/web." + task.task().slot() + "." + task.id().value());
    assertThat(container.getConfig().getLabels())
        .containsEntry("com.docker.swarm.task", "")
        .containsEntry("com.docker.swarm.task.id", task.id().value())
        .containsEntry("com.docker.swarm.task.name", container.getName().substring(1))
        .containsEntry("com.docker.swarm.node.id", TestTasks.NODE.value())
        .containsEntry("com.docker.swarm.service.id", "v".repeat(25))
        .containsEntry("com.docker.swarm.service.name", "web");
  }

  private Optional<List<Listener>> listeners(AssignedTask task) {
    ContainerView view = view(task);
    TaskStatus status =
        TaskStatus.of(TestTasks.THEN, TaskState.RUNNING, "started")
            .withContainerStatus(new ContainerStatus(view.id(), view.pid(), 0));
    return engine.listeners(new LocalTask(task, status, false));
  }

  @Test
  void what_a_container_listens_on_is_seen_from_outside() {
    engine.describe();
    assertThat(listeners(running("sleep 100"))).contains(List.of());

    AssignedTask task =
        running("busybox httpd -p 127.0.0.1:9000; busybox httpd -f -p 0.0.0.0:8000");
    List<Listener> both = List.of(new Listener("0.0.0.0", 8000), new Listener("127.0.0.1", 9000));
    await().atMost(BUDGET).untilAsserted(() -> assertThat(listeners(task)).contains(both));
  }

  private Optional<Kill> kill(ContainerSpec spec) {
    AssignedTask task = started(task(spec));
    await()
        .atMost(BUDGET)
        .until(() ->
            ProcessHandle.of(view(task).pid()).stream()
                .flatMap(ProcessHandle::descendants)
                .anyMatch(child ->
                    child.info().commandLine().orElse("").matches("\\S*(sleep|busybox) 100")));
    return engine
        .stop(TaskRef.of(task), new StopRule(Optional.of(Duration.ofSeconds(1))))
        .flatMap(ContainerView::kill);
  }

  @Test
  void a_kill_tells_a_slow_program_from_a_process_1_that_ignores_the_signal() {
    String slow = "trap 'sleep 100' TERM; sleep 100; true";
    assertThat(kill(shell("sleep 100; true"))).contains(new Kill(true));
    assertThat(kill(shell(slow))).contains(new Kill(false));
    assertThat(kill(shellWith(slow, "\"Init\":true"))).contains(new Kill(false));
  }

  @Test
  void an_image_that_is_nowhere_is_rejected_in_the_engines_words() {
    AssignedTask task = task(ContainerSpec.of("nosuch:1").withCommand(List.of("true")));
    engine.pull(task);
    assertThatThrownBy(() -> engine.create(task))
        .isInstanceOfSatisfying(
            EngineFailure.class, failure -> assertThat(failure.isTemporary()).isFalse())
        .hasMessageStartingWith("No such image: nosuch:1: the pull failed: ");
  }

  @Test
  void a_container_made_by_another_process_is_found_again() throws IOException {
    AssignedTask task = running("sleep 100");
    try (DockerEngine restarted =
        new DockerEngine(dockerd.orElseThrow().address(), dockerd.orElseThrow().directory())) {
      assertThat(restarted.inspect(TaskRef.of(task))).contains(view(task));
      assertThat(restarted.create(task)).isEqualTo(view(task));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void steps_that_are_repeated_after_a_lost_answer_happen_once(boolean createsLate)
      throws IOException {
    EngineClients clients = EngineClients.of(dockerd().address(), dockerd().directory());
    LossyTransport link = new LossyTransport(clients.connection(Optional.empty()));
    AssignedTask task = task(shell("exit 7"));
    TaskRef ref = TaskRef.of(task);
    try (DockerEngine lossy = new DockerEngine(clients.withTransport(link), FILES)) {
      link.breakAt("POST .*/containers/create");
      assertThatThrownBy(() -> lossy.create(task)).isInstanceOf(EngineFailure.Temporary.class);
      if (createsLate) {
        lossy.create(task);
      }
      assertThat(link.finish()).isEqualTo(createsLate ? 409 : 201);
      assertThat(List.of(lossy.create(task).id())).isEqualTo(containersOf(task));

      link.breakAt("POST .*/start");
      assertThatThrownBy(() -> lossy.start(task)).isInstanceOf(EngineFailure.Temporary.class);
      assertThat(link.finish()).isEqualTo(204);
      ContainerView ended = ended(task);
      String startedAt = inspected(task).getState().getStartedAt();
      assertThat(lossy.start(task)).isEqualTo(ended);
      assertThat(inspected(task).getState().getStartedAt()).isEqualTo(startedAt);

      link.breakAt("DELETE .*");
      assertThatThrownBy(() -> lossy.remove(ref, StopRule.DEFAULT))
          .isInstanceOf(EngineFailure.Temporary.class);
      assertThat(link.finish()).isEqualTo(204);
      lossy.remove(ref, StopRule.DEFAULT);
      assertThat(containersOf(task)).isEmpty();
    }
  }

  @Test
  void a_repeated_create_finds_its_container_under_another_name() throws IOException {
    AssignedTask task = task(shell("true"));
    String id = engine.create(task).id();
    try (DockerClient client = dockerd().client()) {
      client.renameContainerCmd(id).withName("other-" + task.id()).exec();
    }
    assertThat(engine.create(task).id()).isEqualTo(id);
    assertThat(containersOf(task)).containsExactly(id);
  }

  private List<String> containersOf(AssignedTask task) throws IOException {
    try (DockerClient client = dockerd().client()) {
      return client
          .listContainersCmd()
          .withShowAll(true)
          .withLabelFilter(List.of(ContainerName.TASK_LABEL + "=" + task.id()))
          .exec()
          .stream()
          .map(Container::getId)
          .toList();
    }
  }

  @Test
  void what_somebody_runs_of_an_image_made_of_a_task_is_theirs() throws IOException {
    AssignedTask task = running("sleep 1000");
    StopRule atOnce = new StopRule(Optional.of(Duration.ZERO));
    try (DockerClient client = dockerd.orElseThrow().client();
        DockerEngine restarted =
            new DockerEngine(dockerd.orElseThrow().address(), dockerd.orElseThrow().directory())) {
      String image = client.commitCmd(view(task).id()).exec();
      String copy = client.createContainerCmd(image).exec().getId();
      client.startContainerCmd(copy).exec();
      try {
        assertThat(restarted.inspect(TaskRef.of(task))).contains(view(task));
        engine.remove(TaskRef.of(task), atOnce);
        client.renameContainerCmd(copy).withName(ContainerName.of(task)).exec();
        assertThat(engine.tasksOf(TestTasks.NODE)).doesNotContain(task.id());
        assertThat(restarted.inspect(TaskRef.of(task))).isEmpty();
        restarted.remove(TaskRef.of(task), atOnce);
        assertThat(client.inspectContainerCmd(copy).exec().getState().getRunning()).isTrue();
      } finally {
        client.removeContainerCmd(copy).withForce(true).exec();
      }
    }
  }

  @Test
  void a_container_that_was_renamed_is_still_its_tasks_after_a_restart_of_the_node()
      throws IOException {
    AssignedTask task = running("sleep 1000");
    ContainerView view = view(task);
    try (DockerClient client = dockerd.orElseThrow().client();
        DockerEngine restarted =
            new DockerEngine(dockerd.orElseThrow().address(), dockerd.orElseThrow().directory())) {
      client.renameContainerCmd(view.id()).withName("renamed-" + task.id()).exec();
      restarted.restoreContainerId(TaskRef.of(task), view.id());
      assertThat(restarted.inspect(TaskRef.of(task))).contains(view);
    }
  }

  @Test
  void an_image_may_expose_a_range_of_ports() throws IOException {
    AssignedTask plain = task(shell("true"));
    engine.create(plain);
    EngineSocket.of(dockerd.orElseThrow().address())
        .post(
            "/commit?repo=ranged&tag=1&container=" + view(plain).id(),
            "{\"ExposedPorts\":{\"33060-33061/tcp\":{}}}");
    AssignedTask task =
        started(task(ContainerSpec.of("ranged:1").withCommand(List.of("sleep", "100"))));
    assertThat(view(task).phase()).isEqualTo(Phase.RUNNING);
    assertThat(
            EngineSocket.of(dockerd.orElseThrow().address())
                .get("/containers/" + view(task).id() + "/json")
                .at("/Config/ExposedPorts")
                .has("33060-33061/tcp"))
        .as("else the test shows nothing")
        .isTrue();
  }

  @Test
  void health_follows_the_check() {
    String check =
        "\"Healthcheck\":{\"Test\":[\"CMD-SHELL\",\"test -e /tmp/well\"],"
            + "\"Interval\":200000000,\"Retries\":3,\"StartPeriod\":60000000000}";
    AssignedTask task =
        started(task(shellWith("sleep 2; touch /tmp/well; while :; do sleep 1; done", check)));
    assertThat(view(task).health()).isEqualTo(Health.STARTING);
    await().atMost(BUDGET).until(() -> view(task).health() == Health.HEALTHY);
  }

  @Test
  void an_engine_from_25_on_checks_early() {
    String check = "\"Healthcheck\":{\"Test\":[\"CMD-SHELL\",\"true\"],\"Interval\":3600000000000}";
    AssignedTask task =
        started(
            task(shellWith("sleep 100", check))
                .withEarlyChecks(Optional.of(EarlyChecks.PROVISIONAL)));
    boolean isOld =
        ApiVersion.parse(engine.apiVersions().highestApi()).orElseThrow().isBelow("1.44");
    await()
        .atMost(BUDGET)
        .until(() -> view(task).health() == (isOld ? Health.STARTING : Health.PROVISIONAL));
  }

  @Test
  void what_is_ill_runs_and_not_well() {
    String check =
        "\"Healthcheck\":{\"Test\":[\"CMD-SHELL\",\"false\"],\"Interval\":200000000,\"Retries\":1}";
    AssignedTask ill = started(task(shellWith("sleep 100", check)));
    await().atMost(BUDGET).until(() -> view(ill).health() == Health.UNHEALTHY);
    assertThat(engine.tasksOf(TestTasks.NODE)).contains(ill.id());
    assertThat(engine.runningTasks(TestTasks.NODE)).containsEntry(ill.id(), false);
  }

  @Test
  void a_host_port_is_bound_and_shown() {
    PortConfig port =
        EngineJson.api()
            .fromJson(
                "{\"TargetPort\":80,\"PublishedPort\":18080,\"PublishMode\":\"host\"}",
                PortConfig.class);
    AssignedTask plain = task(shell("sleep 100"));
    AssignedTask task =
        new AssignedTask(plain.task(), plain.serviceName(), List.of(port), plain.registryAuth());
    started(task);
    assertThat(view(task).ports())
        .isNotEmpty()
        .allSatisfy(bound -> {
          assertThat(bound.targetPort()).contains(80L);
          assertThat(bound.publishedPort()).contains(18080L);
          assertThat(bound.protocol()).contains("tcp");
          assertThat(bound.publishMode()).contains("host");
        });
  }

  @Test
  void limits_mounts_and_security_reach_the_container() throws IOException {
    ContainerSpec spec =
        shellWith(
            "sleep 100",
            "\"Mounts\":[{\"Type\":\"tmpfs\",\"Target\":\"/scratch\","
                + "\"TmpfsOptions\":{\"SizeBytes\":1048576}}],"
                + "\"CapabilityDrop\":[\"NET_RAW\"],"
                + "\"Privileges\":{\"NoNewPrivileges\":true},\"ReadOnly\":true,\"Init\":true");
    AssignedTask plain = task(spec);
    AssignedTask task =
        plain.withTask(
            plain
                .task()
                .withSpec(
                    EngineJson.api()
                        .fromJson(
                            "{\"ContainerSpec\":"
                                + EngineJson.api().toJson(spec)
                                + ",\"Resources\":{\"Limits\":{\"NanoCPUs\":500000000,"
                                + "\"MemoryBytes\":67108864}},"
                                + "\"LogDriver\":{\"Name\":\"local\"}}",
                            dev.waggle.model.spec.service.TaskSpec.class)));
    started(task);
    var host = inspected(task).getHostConfig();
    assertThat(host.getNanoCPUs()).isEqualTo(500_000_000L);
    assertThat(host.getMemory()).isEqualTo(64L << 20);
    assertThat(host.getReadonlyRootfs()).isTrue();
    assertThat(host.getInit()).isTrue();
    assertThat(host.getSecurityOpts()).contains("no-new-privileges=true");
    assertThat(host.getCapDrop()).hasSize(1);
    assertThat(host.getLogConfig().getType().getType()).isEqualTo("local");
    assertThat(host.getMounts())
        .singleElement()
        .satisfies(
            mount -> assertThat(mount.getTmpfsOptions().getSizeBytes()).isEqualTo(1_048_576L));
  }

  @Test
  void a_mount_that_can_never_be_is_refused_before_anything_is_made() {
    AssignedTask task =
        TestTasks.assigned(
            1,
            TaskState.RUNNING,
            shellWith(
                "true", "\"Mounts\":[{\"Type\":\"bind\",\"Source\":\"rel\",\"Target\":\"/x\"}]"));
    assertThatThrownBy(() -> engine.accept(task))
        .hasMessage("invalid bind mount source, must be an absolute path: rel");
  }

  @Test
  void a_bind_source_that_is_not_there_is_rejected_in_the_engines_words() {
    AssignedTask task =
        task(
            shellWith(
                "true",
                "\"Mounts\":[{\"Type\":\"bind\",\"Source\":\"/nosuchdir\",\"Target\":\"/x\"}]"));
    assertThatThrownBy(() -> engine.create(task))
        .isInstanceOfSatisfying(
            EngineFailure.class, failure -> assertThat(failure.isTemporary()).isFalse())
        .hasMessageContaining("bind source path does not exist: /nosuchdir");
  }

  @Test
  void an_engine_that_does_not_answer_is_a_temporary_failure(@TempDir Path nowhere)
      throws IOException {
    try (DockerEngine gone =
        new DockerEngine(URI.create("unix://" + nowhere.resolve("docker.sock")), nowhere)) {
      assertThatThrownBy(gone::describe)
          .isInstanceOfSatisfying(
              EngineFailure.class, failure -> assertThat(failure.isTemporary()).isTrue());
    }
  }

  @Test
  void a_watch_tells_when_somebody_starts_a_container_again() throws IOException {
    AssignedTask task = running("sleep 1000");
    Queue<TaskId> told = new ConcurrentLinkedQueue<>();
    Engine.Watch watch = engine.watch(TestTasks.NODE, told::add, () -> {});
    try (DockerClient client = dockerd.orElseThrow().client()) {
      client.killContainerCmd(view(task).id()).exec();
      await().atMost(BUDGET).until(() -> told.contains(task.id()));
      told.clear();
      client.startContainerCmd(view(task).id()).exec();
      await().atMost(BUDGET).until(() -> told.contains(task.id()));
    } finally {
      watch.close();
    }
  }

  @Test
  void a_watch_tells_when_the_engine_goes_away_and_its_containers_have_ended_then()
      throws IOException, InterruptedException {
    AssignedTask task = running("trap 'exit 0' TERM; touch /tmp/ready; sleep 1000 & wait");
    AssignedTask done = running("true");
    assertThat(ended(done).stoppedByShutdown()).isFalse();
    await()
        .atMost(BUDGET)
        .until(() -> Files.exists(Path.of("/proc/" + view(task).pid() + "/root/tmp/ready")));
    CountDownLatch broken = new CountDownLatch(1);
    Engine.Watch watch = engine.watch(TestTasks.NODE, _ -> {}, broken::countDown);
    dockerd.orElseThrow().restart();
    assertThat(broken.await(BUDGET.toSeconds(), TimeUnit.SECONDS)).isTrue();
    watch.close();
    ContainerView view = ended(task);
    assertThat(view.phase()).isEqualTo(Phase.EXITED);
    assertThat(view.exitCode()).isZero();
    assertThat(view.stoppedByShutdown()).isTrue();
  }
}
