package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.transport.DockerHttpClient;
import dev.waggle.agent.adapter.engine.EngineContractTest;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.agent.adapter.engine.docker.files.MemoryFiles;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.content.ContainerFile;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.agent.core.task.ContainerView.Phase;
import dev.waggle.agent.os.Programs;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.container.FileTarget;
import dev.waggle.model.stack.DirectoryArchive;
import dev.waggle.node.SharedSocket;
import dev.waggle.protocol.AssignedTask;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests on a real engine the agent's own mounts: secrets, configs and the API socket. */
abstract class MountScenes extends EngineContractTest {
  static final MemoryFiles FILES = MemoryFiles.ofHost();

  private static final String SCRIPT = "#!/bin/sh\nexit 7";

  abstract LocalDockerd dockerd();

  private static final String USES =
      "\"Secrets\":[{\"File\":{\"Name\":\"db\",\"UID\":\"0\",\"GID\":\"0\",\"Mode\":292},"
          + "\"SecretID\":\"1\",\"SecretName\":\"db\"}],"
          + "\"Configs\":[{\"File\":{\"Name\":\"/etc/sub/app.conf\",\"UID\":\"100\",\"GID\":\"101\","
          + "\"Mode\":256},\"ConfigID\":\"2\",\"ConfigName\":\"app\"}]";

  private static ContainerFile file(int place, int uid, int gid, int mode, String text) {
    return new ContainerFile(
        place, uid, gid, mode, Payload.of(text.getBytes(StandardCharsets.UTF_8)), Optional.empty());
  }

  private AssignedTask startedWith(String script, String secret) {
    AssignedTask task = task(shellWith(script, USES));
    engine().pull(task);
    engine().create(task);
    engine().start(task, List.of(file(0, 0, 0, 0444, secret), file(1, 100, 101, 0400, "listen")));
    return task;
  }

  @Test
  void secrets_and_configs_are_files_in_memory_that_the_container_can_only_read()
      throws IOException {
    AssignedTask task =
        startedWith(
            "set -e; test \"$(cat /run/secrets/db)\" = hunter2;"
                + " test \"$(cat /etc/sub/app.conf)\" = listen;"
                + " test \"$(stat -c '%u %g %a' /run/secrets/db)\" = '0 0 444';"
                + " test \"$(stat -c '%u %g %a' /etc/sub/app.conf)\" = '100 101 400';"
                + " test \"$(stat -f -c %T /run/secrets/db)\" = tmpfs;"
                + " ! { echo x > /run/secrets/db; } 2>/dev/null;"
                + " ! rm /etc/sub/app.conf 2>/dev/null",
            "hunter2");
    assertThat(ended(task).exitCode()).isZero();
    assertThat(sourcesOf(task)).as("files of ended tasks").allMatch(f -> f.toFile().length() == 0);
  }

  @Test
  void a_sent_directory_is_read_only_and_takes_a_writable_mount() {
    var archive = new DirectoryArchive("conf", new TreeMap<>());
    archive.entries().put("cache", DirectoryArchive.Entry.empty(DirectoryArchive.Kind.DIRECTORY));
    archive
        .entries()
        .put(
            "run",
            new DirectoryArchive.Entry(
                DirectoryArchive.Kind.EXECUTABLE,
                Payload.of(SCRIPT.getBytes(StandardCharsets.UTF_8))));
    AssignedTask task =
        task(
            shellWith(
                "! touch /c/new && touch /c/cache/new && /c/run",
                """
                "Mounts": [{"Type": "tmpfs", "Target": "/c/cache"}],
                "Configs": [{"ConfigID": "1", "File": {"Name": "/c", "Mode": %d}}]
                """
                    .formatted(FileTarget.DIRECTORY_MODE)));
    engine().create(task);
    engine()
        .start(
            task, List.of(new ContainerFile(0, 0, 0, 0555, archive.pack(), Optional.of(archive))));
    assertThat(ended(task).exitCode()).isEqualTo(7);
  }

  /** Runs a script that uses the files to its end, on another engine than the one of this class. */
  private ContainerView endedOn(DockerEngine other, String script) {
    AssignedTask task = task(shellWith(script, USES));
    other.create(task);
    other.start(task, List.of(file(0, 0, 0, 0400, "hunter2"), file(1, 100, 101, 0500, SCRIPT)));
    return await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> other.inspect(TaskRef.of(task)).orElseThrow(), v -> v.phase() == Phase.EXITED);
  }

  @Test
  void with_remapped_users_secrets_and_configs_have_the_owner_and_mode_of_the_spec(
      @TempDir Path memory) throws IOException, InterruptedException {
    MemoryFiles noexec = noexec(memory);
    LocalDockerd remapped = LocalDockerd.startRemapped();
    try (DockerEngine other = new DockerEngine(remapped.address(), remapped.directory(), noexec)) {
      String script =
          "set -e; grep -q 300000 /proc/self/uid_map;"
              + " test \"$(cat /run/secrets/db)\" = hunter2;"
              + " test \"$(stat -c '%u %g %a' /etc/sub/app.conf)\" = '100 101 500';"
              + " /etc/sub/app.conf";
      assertThat(endedOn(other, script).exitCode()).isEqualTo(7);
    } finally {
      remapped.close();
      unmount(memory);
    }
  }

  /** Mounts a tmpfs with {@code noexec}, as Debian and Ubuntu mount /run. */
  private static MemoryFiles noexec(Path memory) {
    Programs.run("mount --make-shared -t tmpfs -o noexec tmpfs " + memory).orThrow();
    return new MemoryFiles(List.of(memory), true);
  }

  private static void unmount(Path memory) {
    Programs.run("umount --lazy " + memory);
  }

  /** The engine is real, but its SELinux flag is faked: it accepts the binds, unlabelled. */
  @Test
  void with_selinux_secrets_and_configs_are_binds_that_the_engine_labels() throws IOException {
    EngineClients real = EngineClients.of(dockerd().address(), dockerd().directory());
    DockerHttpClient http = real.connection(Optional.empty());
    DockerHttpClient claiming =
        new DockerHttpClient() {
          @Override
          public Response execute(Request request) {
            return request.path().equals("/info")
                ? new AnsweringEngine.Answer(
                    200, "{\"NCPU\":1,\"SecurityOptions\":[\"name=selinux\"]}")
                : http.execute(request);
          }

          @Override
          public void close() {
            // All connections to the engine share this client, so it must stay open.
          }
        };
    try (http;
        DockerEngine other = new DockerEngine(real.withTransport(claiming), FILES);
        DockerClient client = dockerd().client()) {
      ContainerView ended =
          endedOn(
              other,
              "test \"$(cat /run/secrets/db)\" = hunter2 && ! touch /run/secrets/db 2>/dev/null");
      assertThat(ended.exitCode()).isZero();
      assertThat(client.inspectContainerCmd(ended.id()).exec().getMounts())
          .extracting(InspectContainerResponse.Mount::getMode)
          .containsExactly("ro,Z", "ro,Z");
    }
  }

  @Test
  void a_container_that_is_not_started_has_files_without_bytes_and_may_be_started_by_another()
      throws IOException {
    AssignedTask task = task(shellWith("cat /run/secrets/db | grep -q '^hunter2$'", USES));
    engine().pull(task);
    engine().create(task);
    engine().create(task);
    assertThat(FILES.reserve(TaskRef.of(task), 2)).allMatch(path -> path.toFile().length() == 0);
    try (DockerEngine restarted =
        new DockerEngine(dockerd().address(), dockerd().directory(), FILES)) {
      restarted.start(task, List.of(file(0, 0, 0, 0444, "hunter2"), file(1, 0, 0, 0444, "listen")));
    }
    assertThat(ended(task).exitCode()).isZero();
  }

  @Test
  void files_go_with_their_task_and_are_found_without_a_container() {
    AssignedTask task = startedWith("sleep 100", "hunter2");
    assertThat(FILES.tasksOf(TestTasks.NODE)).contains(task.id());
    engine().remove(TaskRef.of(task), new StopRule(Optional.of(Duration.ZERO)));
    assertThat(FILES.tasksOf(TestTasks.NODE)).doesNotContain(task.id());

    AssignedTask stray = task(shell("true"));
    FILES.reserve(TaskRef.of(stray), 1);
    assertThat(engine().tasksOf(TestTasks.NODE)).contains(stray.id());
    engine().remove(TaskRef.of(stray), StopRule.DEFAULT);
    assertThat(engine().tasksOf(TestTasks.NODE)).doesNotContain(stray.id());
  }

  private static List<Path> sourcesOf(AssignedTask task) throws IOException {
    try (Stream<Path> all = Files.list(FILES.directoryOf(TaskRef.of(task)).orElseThrow())) {
      return all.toList();
    }
  }

  /** The output of the docker command at the engine's own socket. */
  private String docker(String... arguments) {
    List<String> command = new ArrayList<>(List.of("docker", "-H", dockerd().address() + ""));
    command.addAll(List.of(arguments));
    return Programs.run(command, "").orThrow();
  }

  @Test
  void a_helper_with_the_volumes_of_a_task_gets_no_payload_and_the_task_keeps_them() {
    String id = view(startedWith("sleep 100", "hunter2")).id();
    String[] files = {"/run/secrets/db", "/etc/sub/app.conf"};

    assertThat(docker("run", "--rm", "--volumes-from", id, image(), "cat", files[0], files[1]))
        .isEmpty();
    assertThat(docker("exec", id, "cat", files[0], files[1])).isEqualTo("hunter2listen");
    assertThat(docker("cp", id + ":/run/secrets", "-")).doesNotContain("hunter2");
  }

  @Test
  void files_are_copied_from_a_crashed_task_also_after_a_reboot() throws IOException {
    AssignedTask task = startedWith("echo heap >/tmp/dump; exit 3", "hunter2");
    String dump = ended(task).id() + ":/tmp/dump";
    assertThat(docker("cp", dump, "-")).contains("heap");

    FILES.remove(TaskRef.of(task));
    try (DockerEngine rebooted =
        new DockerEngine(dockerd().address(), dockerd().directory(), FILES)) {
      rebooted.tasksOf(TestTasks.NODE);
    }
    assertThat(docker("cp", dump, "-")).contains("heap");
  }

  @Test
  void a_task_that_was_restarted_by_hand_has_no_payloads_and_says_so() {
    AssignedTask task = startedWith("sleep 100", "hunter2");
    assertThat(view(task).defect()).isEmpty();

    docker("restart", "-t", "0", view(task).id());

    assertThat(view(task).defect()).get().asString().contains("restarted outside of the swarm");
  }

  @Test
  void a_config_is_executed_from_a_file_system_that_forbids_it(@TempDir Path memory)
      throws IOException {
    try (DockerEngine other =
        new DockerEngine(dockerd().address(), dockerd().directory(), noexec(memory))) {
      assertThat(endedOn(other, "/etc/sub/app.conf").exitCode()).isEqualTo(7);
    } finally {
      unmount(memory);
    }
  }

  /** Replaces the socket, as each start of a node does, and returns the new inode. */
  private static String renew(SharedSocket socket) throws IOException {
    Path bound = socket.directory().resolve("new");
    try (ServerSocketChannel listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      listener.bind(UnixDomainSocketAddress.of(bound));
    }
    Files.move(bound, socket.file(), StandardCopyOption.ATOMIC_MOVE);
    return Files.getAttribute(socket.file(), "unix:ino").toString();
  }

  @Test
  void the_nodes_next_socket_reaches_tasks_that_can_have_no_link(@TempDir Path data)
      throws IOException {
    Path run = Files.createDirectory(data.resolve("run"));
    SharedSocket socket = new SharedSocket(data, Files.createFile(run.resolve("docker.sock")));
    Files.createDirectory(socket.directory());
    renew(socket);
    String bind = "{\"Type\":\"bind\",\"Source\":\"%s\",\"Target\":\"%s\"}";
    String itself = bind.formatted(socket.engine(), "/run/docker.sock");
    List<String> ways =
        List.of(
            "\"ReadOnly\":true,\"Mounts\":[" + itself + "]",
            "\"Mounts\":[{\"Type\":\"tmpfs\",\"Target\":\"/run\"}," + itself + "]",
            "\"Mounts\":[" + bind.formatted(run, "/run") + "]");
    try (DockerEngine node = new DockerEngine(dockerd().address(), dockerd().directory(), FILES)) {
      node.shareSocket(socket);
      List<AssignedTask> tools =
          ways.stream().map(way -> task(shellWith("sleep 100", way))).toList();
      tools.forEach(node::create);
      tools.forEach(node::start);
      String inode = renew(socket);

      for (AssignedTask tool : tools) {
        String id = view(tool).id();
        await()
            .atMost(BUDGET)
            .ignoreExceptions()
            .until(
                () -> docker("exec", id, "sh", "-c", "stat -c %i /run/docker.sock").strip(),
                inode::equals);
        assertThat(node.inspect(TaskRef.of(tool)).orElseThrow().defect()).isEmpty();
      }
      assertThat(run.toFile().list()).containsExactly("docker.sock");
      assertThat(socket.engine()).isRegularFile();
    }
  }

  @Test
  void a_task_that_cannot_get_the_next_socket_says_so(@TempDir Path data) throws IOException {
    SharedSocket socket = new SharedSocket(data, data.resolve("engine.sock"));
    Files.createDirectory(socket.directory());
    renew(socket);
    String asIn02 = "\"Mounts\":[{\"Type\":\"bind\",\"Source\":\"%s\",\"Target\":\"/s\"}]";
    AssignedTask tool = started(task(shellWith("sleep 100", asIn02.formatted(socket.file()))));
    try (DockerEngine node = new DockerEngine(dockerd().address(), dockerd().directory(), FILES)) {
      node.shareSocket(socket);
      assertThat(node.runningTasks(TestTasks.NODE)).containsEntry(tool.id(), true);

      renew(socket);

      await().atMost(BUDGET).until(() -> !node.runningTasks(TestTasks.NODE).get(tool.id()));
      assertThat(node.inspect(TaskRef.of(tool)).orElseThrow().defect()).isPresent();
      assertThat(node.stop(TaskRef.of(tool), new StopRule(Optional.of(Duration.ZERO))))
          .get()
          .satisfies(view -> assertThat(view.defect()).get().asString().contains("API socket"));
    }
  }
}
