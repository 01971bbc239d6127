package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.usage.Counters;
import dev.waggle.agent.core.usage.Gauges;
import dev.waggle.agent.core.usage.UsageRates;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.usage.Use;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Both ways to measure a container agree with {@code docker stats}. */
class UsageEngineIT {
  /** Uses 20 MiB of memory, 30 MiB of file cache (not counted) and all available CPU. */
  private static final String LOAD =
      "busybox dd if=/dev/zero of=/dev/shm/a bs=1M count=20;"
          + " busybox dd if=/dev/zero of=/tmp/b bs=1M count=30; echo full; while :; do :; done";

  private static final TaskId BY_CGROUP = TestTasks.id(1);
  private static final TaskId BY_ENGINE = TestTasks.id(2);
  private static final Duration BUDGET = Duration.ofSeconds(60);

  private final UsageRates rates = new UsageRates();

  @Test
  @Timeout(300)
  void figures_are_those_of_docker_stats() throws Exception {
    Optional<String> missing = LocalDockerd.missing();
    assumeTrue(missing.isEmpty(), () -> "no Docker Engine can be started here: " + missing.get());
    LocalDockerd dockerd = LocalDockerd.start();
    try (DockerEngine engine = new DockerEngine(dockerd.address(), dockerd.directory())) {
      engine.describe();
      compare(dockerd, engine.gauges());
    } finally {
      dockerd.close();
    }
  }

  private void compare(LocalDockerd dockerd, Gauges gauges) throws IOException {
    String id =
        docker(
            dockerd, "run", "-d", "--net=none", "--cpus=0.2", LocalDockerd.IMAGE, "sh", "-c", LOAD);
    long pid = Long.parseLong(docker(dockerd, "inspect", "-f", "{{.State.Pid}}", id));
    ContainerStatus container = new ContainerStatus(id, pid, 0);
    await().atMost(BUDGET).until(() -> docker(dockerd, "logs", id).contains("full"));
    sample(gauges, container);

    // The intervals differ, so on a busy machine the rates may, too.
    await()
        .atMost(BUDGET)
        .untilAsserted(() -> {
          String[] shown =
              docker(dockerd, "stats", "--no-stream", "--format={{.CPUPerc}}{{.MemUsage}}")
                  .split("%|MiB", -1);
          assertAgrees(
              sample(gauges, container),
              Double.parseDouble(shown[0]),
              Double.parseDouble(shown[1]));
        });

    ContainerStatus mistaken = new ContainerStatus("f".repeat(64), pid, 0);
    assertThat(gauges.read(Map.of(BY_ENGINE, mistaken))).isEmpty();
    docker(dockerd, "kill", id);
    await().atMost(BUDGET).until(() -> sample(gauges, container).tasks().isEmpty());
  }

  private static void assertAgrees(UsageReport report, double percent, double mebibytes) {
    assertThat(report.tasks()).containsOnlyKeys(BY_CGROUP, BY_ENGINE);
    for (Use use : report.tasks().values()) {
      assertThat(use.nanoCpus().orElse(0) / 1e7).isCloseTo(percent, withinPercentage(15));
      assertThat(use.memoryBytes().orElse(0) / 1024.0 / 1024)
          .isCloseTo(mebibytes, withinPercentage(2));
    }
    assertThat(report.machine().nanoCpus().orElse(0) / 1e7).isGreaterThan(percent / 2);
    assertThat(report.disk()).isPresent();
  }

  private UsageReport sample(Gauges gauges, ContainerStatus container) {
    Map<TaskId, Counters> read = new HashMap<>(gauges.read(Map.of(BY_CGROUP, container)));
    gauges.queryEngine(container).ifPresent(counters -> read.put(BY_ENGINE, counters));
    return rates.next(gauges.machine(), gauges.disk(), read.keySet(), read);
  }

  private static String docker(LocalDockerd dockerd, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("docker", "-H", dockerd.address().toString()));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
  }
}
