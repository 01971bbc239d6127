package dev.waggle.agent.adapter.engine.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineContractTest;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.Attached;
import dev.waggle.agent.adapter.engine.host.ProcStat;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.agent.core.usage.Counters;
import dev.waggle.json.EngineJson;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.object.node.PluginDescription;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.network.NetworkAttachmentConfig;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.testing.Background;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class ProcessEngineTest extends EngineContractTest {
  private static final String BOOT = "boot-1";

  @TempDir Path data;

  @Override
  protected Engine engine() {
    return new ProcessEngine(data.resolve("tasks"), BOOT);
  }

  @Override
  protected String image() {
    return "alpine:latest";
  }

  private Path directory(AssignedTask task) {
    return data.resolve("tasks").resolve(task.id().value());
  }

  /** The kernel ends the child after a second of processor time. */
  @Test
  void usage_counts_a_child_that_has_ended() {
    AssignedTask task = running("(ulimit -t 1; while :; do :; done); echo over; sleep 100");
    await().atMost(BUDGET).until(() -> directory(task).resolve("stdout.log").toFile().length() > 0);
    assertThat(counters(task).cpuNanos().orElseThrow()).isBetween(500_000_000L, 1_900_000_000L);
  }

  @Test
  void usage_counts_a_daemon_that_has_left_parent_and_session_and_no_other_task() {
    AssignedTask other = running("sleep 100");
    AssignedTask task =
        running("setsid --fork sh -c 'dd if=/dev/zero bs=30M | sleep 100'; sleep 100");
    await().atMost(BUDGET).until(() -> counters(task).memoryBytes().orElseThrow() > 30 << 20);
    assertThat(counters(other).memoryBytes().orElseThrow()).isLessThan(20 << 20);
  }

  @Test
  void a_process_whose_variables_cannot_be_read_costs_no_figures_and_one_thread() {
    AssignedTask task = running("sleep 100");
    running("sleep 100");
    Semaphore stuck = new Semaphore(0);
    ProcessGauges gauges =
        new ProcessGauges(
            data.resolve("tasks"),
            _ -> {
              stuck.acquireUninterruptibly();
              return Optional.empty();
            });
    try {
      for (int i = 0; i < 2; i++) {
        assertThat(Background.supply(() -> counters(gauges, task))).succeedsWithin(BUDGET);
      }
      await().atMost(BUDGET).until(() -> stuck.getQueueLength() == 1);
    } finally {
      stuck.release(10_000);
    }
  }

  private Counters counters(AssignedTask task) {
    return counters(new ProcessGauges(data.resolve("tasks")), task);
  }

  private static Counters counters(ProcessGauges gauges, AssignedTask task) {
    return gauges.read(Map.of(task.id(), new ContainerStatus("", 0, 0))).values().iterator().next();
  }

  @Test
  void a_task_needs_a_command() {
    AssignedTask task = TestTasks.assigned(1, TaskState.RUNNING, ContainerSpec.of("alpine"));
    assertThatThrownBy(() -> engine().accept(task))
        .isInstanceOf(EngineFailure.class)
        .hasMessageStartingWith("process runtime needs a command: add one after the image")
        .hasMessageContaining("Docker Engine");
  }

  @Test
  void a_stored_image_is_refused() {
    ContainerSpec spec =
        ContainerSpec.of("waggle.invalid/web:" + "0".repeat(32)).withCommand(List.of("true"));
    assertThatThrownBy(() -> engine().accept(task(spec)))
        .hasMessageStartingWith("process runtime runs no stored image");
  }

  @Test
  void arguments_alone_are_a_command() {
    ContainerSpec spec =
        ContainerSpec.of("alpine").withArgs(Optional.of(List.of("sh", "-c", "exit 4")));
    assertThat(ended(started(task(spec))).exitCode()).isEqualTo(4);
  }

  @Test
  void what_cannot_be_held_is_refused_by_name() {
    ContainerSpec spec = shellWith("exit 0", "\"Mounts\":[{\"Type\":\"tmpfs\",\"Target\":\"/x\"}]");
    AssignedTask task = TestTasks.assigned(1, TaskState.RUNNING, spec);
    assertThatThrownBy(() -> engine().accept(task))
        .isInstanceOf(EngineFailure.class)
        .hasMessage("process runtime has no mounts");
  }

  static PortConfig port(String mode, long published, long target) {
    return new PortConfig(
        Optional.empty(),
        Optional.of("tcp"),
        Optional.of(target),
        Optional.of(published),
        Optional.of(mode),
        Extra.NONE);
  }

  @Test
  void of_the_local_networks_it_offers_only_the_hosts() {
    assertThat(engine().describe().description().plugins())
        .contains(List.of(new PluginDescription("Network", "host")));
    engine().accept(on("host"));
    assertThatThrownBy(() -> engine().accept(on("bridge")))
        .hasMessageEndingWith("no non-overlay networks");
  }

  private AssignedTask on(String network) {
    AssignedTask task = task(shell("true"));
    NetworkAttachmentConfig target =
        EngineJson.api()
            .fromJson("{}", NetworkAttachmentConfig.class)
            .withTarget(Optional.of(network));
    return task.withTask(
        task.task()
            .withSpec(
                task.task().spec().map(spec -> spec.withNetworks(Optional.of(List.of(target)))))
            .withNetworksAttachments(Optional.of(List.of(Attached.toLocal(network, network, "")))));
  }

  @Test
  void without_a_network_a_port_is_the_hosts_with_equal_numbers() {
    AssignedTask task = task(shell("exec sleep 100"));
    for (PortConfig port : List.of(port("host", 80, 8080), port("ingress", 8080, 8080))) {
      assertThatThrownBy(() -> engine().accept(task.withPorts(List.of(port))))
          .isInstanceOf(EngineFailure.Fatal.class)
          .hasMessageEndingWith("use --publish mode=host,published=8080,target=8080");
    }
    List<PortConfig> own = List.of(port("host", 8080, 8080));
    assertThat(view(started(task.withPorts(own))).ports()).isEqualTo(own);
  }

  @Test
  void nothing_of_the_agents_environment_reaches_a_task() throws IOException {
    AssignedTask task = running("env");
    ended(task);
    List<String> names =
        Files.readAllLines(directory(task).resolve("stdout.log")).stream()
            .map(line -> line.split("=", 2)[0])
            .filter(name -> !List.of("PWD", "OLDPWD", "SHLVL", "_").contains(name))
            .sorted()
            .toList();
    assertThat(names).containsExactly("HOSTNAME", "PATH", "WAGGLE_TASK_ID");
  }

  private String said(AssignedTask task) throws IOException {
    assertThat(ended(task).exitCode()).isZero();
    return Files.readString(directory(task).resolve("stdout.log")).strip();
  }

  /** A root task could read the node's key and use it to control the swarm. */
  @Test
  void a_task_is_root_only_if_its_service_says_so() throws IOException {
    String own = System.getProperty("user.name");
    // By number: in a container the user may have no name, and then id -un fails.
    String uid = Files.getAttribute(data, "unix:uid").toString();
    String anybody = uid.equals("0") ? "65534:65534 65534" : uid;
    String who = uid.equals("0") ? "echo $(id -u):$(id -g) $(id -G)" : "id -u";
    assertThat(said(running(who + " >/dev/stdout"))).isEqualTo(anybody);
    assertThat(said(started(task(shellWith("id -u", "\"User\":\"" + own + "\""))))).isEqualTo(uid);
  }

  /** UID 0 may have a name other than root, or none, which the JVM reports as "?". */
  @Test
  void a_task_is_not_root_whatever_root_is_called() throws IOException {
    String name = System.getProperty("user.name");
    System.setProperty("user.name", "?");
    try {
      assertThat(said(running("id -u"))).isNotEqualTo("0");
      if (name.equals("root")) {
        assertThat(said(started(task(shellWith("id -u", "\"User\":\"root\""))))).isEqualTo("0");
      }
    } finally {
      System.setProperty("user.name", name);
    }
  }

  /** setpriv still runs as root, so it must not load libraries chosen by the task. */
  @Test
  void a_tasks_variables_are_not_those_of_the_switch_to_its_user() throws IOException {
    Path libraries = Files.createDirectory(data.resolve("libraries"));
    Files.writeString(libraries.resolve("libcap-ng.so.0"), "of setpriv, but no library");
    String variable = "LD_LIBRARY_PATH=" + libraries;
    ContainerSpec spec = shellWith("echo $LD_LIBRARY_PATH", "\"Env\":[\"" + variable + "\"]");
    assertThat(said(started(task(spec)))).isEqualTo(libraries.toString());
  }

  /** Docker allows this too. */
  @Test
  void a_directory_that_only_root_reaches_can_be_a_tasks() throws IOException {
    Path hidden = Files.createDirectory(data.resolve("hidden"));
    Files.setPosixFilePermissions(hidden, PosixFilePermissions.fromString("rwx------"));
    ContainerSpec spec = shellWith("exit 0", "\"Dir\":\"" + hidden + "\"");
    assertThat(ended(started(task(spec))).exitCode()).isZero();
  }

  @Test
  void a_command_that_only_root_reaches_is_refused_with_the_way_out() throws IOException {
    Path hidden = Files.createDirectory(data.resolve("hidden"));
    Files.setPosixFilePermissions(hidden, PosixFilePermissions.fromString("rwx------"));
    Path command = Files.writeString(hidden.resolve("job"), "#!/bin/sh\nexit 0\n");
    Files.setPosixFilePermissions(command, PosixFilePermissions.fromString("rwxr-xr-x"));
    AssignedTask task = task(ContainerSpec.of("none").withCommand(List.of(command.toString())));
    engine().create(task);
    if (System.getProperty("user.name").equals("root")) {
      assertThatThrownBy(() -> engine().start(task))
          .isInstanceOf(EngineFailure.Fatal.class)
          .hasMessageContainingAll("job", "not accessible to the user nobody", "--user");
    } else {
      assertThat(engine().start(task).phase()).isNotEqualTo(Phase.CREATED);
    }
  }

  @Test
  void output_is_written_as_it_comes_and_apart() throws IOException {
    AssignedTask task = running("echo out; echo err >&2; sleep 100");
    Path out = directory(task).resolve("stdout.log");
    Path err = directory(task).resolve("stderr.log");
    await().atMost(BUDGET).until(() -> Files.size(out) > 0 && Files.size(err) > 0);
    assertThat(out).hasContent("out\n");
    assertThat(err).hasContent("err\n");
    assertThat(view(task).phase()).isEqualTo(Phase.RUNNING);
  }

  @Test
  void output_is_kept_in_two_files_of_limited_size_and_ends_with_the_last_byte()
      throws IOException {
    AssignedTask task = running("head -c 25000000 /dev/zero; printf end");
    assertThat(ended(task).exitCode()).isZero();
    Path now = directory(task).resolve("stdout.log");
    Path before = directory(task).resolve("stdout.log.1");
    assertThat(Files.size(before))
        .isBetween(ProcessEngine.OUTPUT_LIMIT_BYTES, ProcessEngine.OUTPUT_LIMIT_BYTES + (1 << 16));
    assertThat(Files.size(now)).isLessThan(ProcessEngine.OUTPUT_LIMIT_BYTES + (1 << 16));
    assertThat(Files.readString(now)).endsWith("end");
  }

  @Test
  void a_running_task_is_found_again_by_another_process() {
    AssignedTask task = running("sleep 100");
    ContainerView before = view(task);
    Engine restarted = new ProcessEngine(data.resolve("tasks"), BOOT);
    assertThat(restarted.inspect(TaskRef.of(task))).contains(before);
    assertThat(restarted.start(task)).isEqualTo(before);
  }

  @Test
  void a_running_task_is_still_one_when_a_byte_of_a_file_about_it_has_changed() throws IOException {
    AssignedTask task = running("sleep 100");
    for (String name : List.of("node", "boot", "started/supervisor", "started/task")) {
      Path file = directory(task).resolve(name);
      byte[] whole = Files.readAllBytes(file);
      for (int at = 0; at < whole.length; at++) {
        byte[] changed = whole.clone();
        changed[at] ^= (byte) (1 << at % 8);
        Files.write(file, changed);
        assertThat(view(task).phase()).as("%s, byte %d", name, at).isEqualTo(Phase.RUNNING);
      }
      Files.write(file, whole);
    }
  }

  @Test
  void what_older_versions_wrote_of_a_task_is_understood() throws IOException {
    AssignedTask task = running("sleep 100");
    Files.writeString(directory(task).resolve("node"), TaskRef.of(task).node().value());
    Files.writeString(directory(task).resolve("boot"), BOOT);
    assertThat(view(task).phase()).isEqualTo(Phase.RUNNING);
  }

  @Test
  void after_a_restart_of_the_machine_a_task_counts_as_failed() {
    AssignedTask task = running("sleep 100");
    Engine rebooted = new ProcessEngine(data.resolve("tasks"), "boot-2");
    ContainerView view = rebooted.inspect(TaskRef.of(task)).orElseThrow();
    assertThat(view.phase()).isEqualTo(Phase.EXITED);
    assertThat(view.exitCode()).isEqualTo(ProcessEngine.UNKNOWN_EXIT);
    assertThat(view.error()).contains("the machine was restarted");
  }

  @Test
  void a_task_whose_supervisor_was_killed_runs_until_it_ends() throws IOException {
    AssignedTask task = running("sleep 100");
    long supervisor =
        ProcStat.parse(Files.readString(directory(task).resolve("started/supervisor")))
            .orElseThrow()
            .pid();
    Signals.send("KILL", List.of(supervisor));
    await().atMost(BUDGET).until(() -> ProcStat.of(supervisor).filter(ProcStat::isAlive).isEmpty());
    assertThat(view(task).phase()).isEqualTo(Phase.RUNNING);
    ContainerView after = engine().stop(TaskRef.of(task), StopRule.DEFAULT).orElseThrow();
    assertThat(after.exitCode()).isEqualTo(ProcessEngine.UNKNOWN_EXIT);
    assertThat(after.error()).contains("its supervisor was killed");
  }

  @Test
  void children_that_left_the_session_are_killed_too() throws IOException {
    AssignedTask task = running("setsid sleep 100 & echo $!; wait");
    Path out = directory(task).resolve("stdout.log");
    await().atMost(BUDGET).until(() -> Files.size(out) > 0);
    String mark = ProcessLaunch.TASK_ID_ENV + "=" + task.id();
    assertThat(Signals.processesOf(Optional.empty(), mark)).hasSizeGreaterThanOrEqualTo(2);
    engine().stop(TaskRef.of(task), StopRule.DEFAULT);
    await().atMost(BUDGET).until(() -> Signals.processesOf(Optional.empty(), mark).isEmpty());
  }

  /** Imitates a daemon, whose parent exits long before the task ends. */
  @Test
  void who_has_neither_parent_nor_session_is_killed_too() throws IOException {
    AssignedTask task = running("(setsid sh -c 'sleep 100; true' &); echo; exec sleep 100");
    Path out = directory(task).resolve("stdout.log");
    await().atMost(BUDGET).until(() -> Files.size(out) > 0);
    String mark = ProcessLaunch.TASK_ID_ENV + "=" + task.id();
    await().atMost(BUDGET).until(() -> Signals.processesOf(Optional.empty(), mark).size() == 3);
    engine().stop(TaskRef.of(task), StopRule.DEFAULT);
    await().atMost(BUDGET).until(() -> Signals.processesOf(Optional.empty(), mark).isEmpty());
  }

  @Test
  void a_stop_breaks_off_when_interrupted() {
    AssignedTask task = running("trap '' TERM; while :; do sleep 0.1; done");
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> engine().stop(TaskRef.of(task), StopRule.DEFAULT))
        .isInstanceOfSatisfying(
            EngineFailure.class, failure -> assertThat(failure.isTemporary()).isTrue());
    assertThat(Thread.interrupted()).isTrue();
  }
}
