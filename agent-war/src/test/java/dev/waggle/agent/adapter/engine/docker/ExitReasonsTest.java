package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.api.EngineClients;
import dev.waggle.agent.adapter.engine.docker.files.MemoryFiles;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.task.EngineView;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.agent.core.task.TaskStepper;
import dev.waggle.model.task.TaskState;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how an inspect response maps to the state and error of a finished task. */
class ExitReasonsTest {
  private static final String CHECKS =
      """
      ,"Health":{"Status":"unhealthy","FailingStreak":%d,"Log":[
        {"ExitCode":1,"Output":"older"},{"ExitCode":%d,"Output":"%s"}]}\
      """;

  private final AnsweringEngine answering = new AnsweringEngine();

  @TempDir Path nowhere;

  /** The container's health check has two retries, and the container exited at noon. */
  private String end(int exitCode, long memory, String moreState) throws IOException {
    answering.answers(
        "GET /containers/c1/json",
        200,
        """
        {"Id":"c1","Config":{"Healthcheck":{"Retries":2}},"HostConfig":{"Memory":%d},
         "State":{"Status":"exited","ExitCode":%d,"StartedAt":"2024-05-01T11:00:00Z",
         "FinishedAt":"2024-05-01T12:00:00.5Z"%s}}\
        """
            .formatted(memory, exitCode, moreState));
    LocalTask task = TestTasks.local(1, TaskState.RUNNING, TaskState.RUNNING);
    TaskRef ref = TaskRef.of(task.assigned());
    try (DockerEngine engine =
        new DockerEngine(
            EngineClients.of(URI.create("unix:///nowhere"), nowhere).withTransport(answering),
            new MemoryFiles(List.of(), true))) {
      engine.restoreContainerId(ref, "c1");
      var end =
          (TaskAction.Advance)
              TaskStepper.next(task, EngineView.UNKNOWN.updated(engine.inspect(ref)));
      return end.state().apiName() + end.err().map(" "::concat).orElse("");
    }
  }

  @Test
  void an_unhealthy_container_has_failed_though_it_exits_with_0() throws IOException {
    assertThat(end(0, 0, CHECKS.formatted(2, 7, "\\u001b[31mcurl: (7)\\r\\n refused\\n")))
        .isEqualTo(
            "failed dockerexec: unhealthy container: the health check exited with 7;"
                + " last output: curl: (7) refused");
  }

  @Test
  void of_a_long_output_the_end_is_kept() throws IOException {
    assertThat(end(137, 0, CHECKS.formatted(2, -1, "x".repeat(4_000) + " timeout")))
        .startsWith("failed task: non-zero exit (137): dockerexec: unhealthy container: ")
        .contains("the health check did not finish; last output: …xx")
        .endsWith("x timeout")
        .hasSizeLessThan(500);
  }

  @Test
  void a_health_check_that_had_not_given_up_is_not_the_reason() throws IOException {
    assertThat(end(0, 0, CHECKS.formatted(1, 1, "no"))).isEqualTo("complete");
    assertThat(end(3, 0, CHECKS.formatted(0, 0, "ok"))).isEqualTo("failed task: non-zero exit (3)");
  }

  @Test
  void a_kill_for_memory_names_the_limit() throws IOException {
    String killed = ",\"OOMKilled\":true";
    assertThat(end(137, 64 << 20, killed))
        .isEqualTo("failed task: non-zero exit (137): out of memory: the memory limit is 64 MiB");
    assertThat(end(137, 0, killed)).contains("out of memory", "no memory limit");
    assertThat(end(0, 64 << 20, killed)).as("it survived its child").isEqualTo("complete");
  }

  @ParameterizedTest
  @CsvSource({
    "0,   2024-05-01T14:00:01+02:00, false, failed the engine or its machine was shut down",
    "143, 2024-05-01T12:00:01Z, false, failed task: non-zero exit (143): the engine or its machine was shut down",
    "255, 2024-05-01T11:59:59Z, false, failed task: non-zero exit (255): the engine or its machine was shut down",
    "255, 2024-05-01T10:59:59Z, false, failed task: non-zero exit (255)",
    "3,   2024-05-01T12:00:01Z, false, failed task: non-zero exit (3)",
    "0,   2024-05-01T14:00:00+02:00, false, complete",
    "0,   2024-05-01T12:00:01Z, true,  complete",
    "0,   2999-01-01T00:00:00Z, false, complete"
  })
  void what_exited_before_the_engine_started_was_stopped_by_its_shutdown(
      int exitCode, String engineStart, boolean liveRestore, String end) throws IOException {
    answering
        .answers("GET /networks/bridge", 200, "{\"Created\":\"" + engineStart + "\"}")
        .answers("GET /info", 200, "{\"NCPU\":1,\"LiveRestoreEnabled\":" + liveRestore + "}");
    assertThat(end(exitCode, 0, "")).isEqualTo(end);
  }
}
