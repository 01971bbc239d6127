package dev.waggle.agent.adapter.engine.docker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Options give the same {@code HostConfig} in the label as on the docker command line. */
class RunOptionsEngineIT {
  private static final String CDI = "--device a.test/gpu=0 --gpus all --device a.test/gpu=1";
  private static final List<String> LINES =
      List.of(
          "--shm-size 1.5g --security-opt no-new-privileges",
          "--privileged",
          "--device /dev/zero:/dev/stick:r --device=/dev/null --device /dev/full:rw",
          "--device-cgroup-rule 'c 188:* rw' --gpus all --runtime io.containerd.runc.v2",
          "--pid host --userns host",
          "--ipc=host --cgroupns host",
          "--security-opt seccomp=unconfined --security-opt apparmor=unconfined --security-opt label=type:spc_t",
          CDI);

  private int number;

  /** {@code docker create} sends what {@code docker run} does, and needs no GPU. */
  @Test
  void the_engine_shows_the_same_as_after_docker_run() throws Exception {
    Optional<String> missing = LocalDockerd.missing();
    assumeTrue(missing.isEmpty(), () -> "no Docker Engine can be started here: " + missing.get());
    LocalDockerd dockerd = LocalDockerd.start("--default-cgroupns-mode", "private");
    try (DockerEngine engine = new DockerEngine(dockerd.address(), dockerd.directory())) {
      JsonNode plainTask = hostConfig(dockerd, engine.create(task("")).id());
      JsonNode plainRun = created(dockerd, "");
      boolean knowsCdi = !docker(dockerd, "--version").matches("Docker version 2[0-4]\\..*");
      for (String words : LINES) {
        if (knowsCdi || !words.equals(CDI)) {
          assertThat(changes(plainTask, hostConfig(dockerd, engine.create(task(words)).id())))
              .as(words)
              .isNotEmpty()
              .isEqualTo(changes(plainRun, created(dockerd, words)));
        }
      }
      AssignedTask stick = task("--device /dev/zero:/dev/stick:r");
      engine.create(stick);
      assertThat(docker(dockerd, "wait " + engine.start(stick).id())).isEqualTo("0");

      AssignedTask lacking = task("--device /dev/absent");
      engine.create(lacking);
      assertThatThrownBy(() -> engine.start(lacking))
          .isInstanceOf(EngineFailure.Fatal.class)
          .hasMessageContaining("/dev/absent");
      AssignedTask gpu = task("--device a.test/gpu=0");
      engine.create(gpu);
      assertThatThrownBy(() -> engine.start(gpu))
          .isInstanceOf(EngineFailure.Fatal.class)
          .message()
          .containsIgnoringCase("cdi");
    } finally {
      dockerd.close();
    }
  }

  private AssignedTask task(String words) {
    return TestTasks.withOptions(
        TestTasks.assigned(
            ++number,
            TaskState.RUNNING,
            ContainerSpec.of(LocalDockerd.IMAGE).withCommand(List.of("test", "-c", "/dev/stick"))),
        words);
  }

  /** Returns the fields that options change. Tasks and CLI containers have different defaults. */
  private static Map<String, JsonNode> changes(JsonNode plain, JsonNode with) {
    return with.propertyStream()
        .filter(field -> !field.getValue().equals(plain.get(field.getKey())))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private static JsonNode created(LocalDockerd dockerd, String words) throws Exception {
    return hostConfig(
        dockerd, docker(dockerd, "create " + words + " " + LocalDockerd.IMAGE + " true"));
  }

  private static JsonNode hostConfig(LocalDockerd dockerd, String id) throws IOException {
    return EngineSocket.of(dockerd.address()).get("/containers/" + id + "/json").get("HostConfig");
  }

  private static String docker(LocalDockerd dockerd, String line) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-c", "docker -H " + dockerd.address() + " " + line)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(process.waitFor()).as(line).isZero();
    return output;
  }
}
