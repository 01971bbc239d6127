package dev.waggle.it.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/waggle up} beside far more busy processes than the machine has processors. */
@Timeout(3600)
class BusyMachineFaultsIT {
  private static final int BUSY_FOR_EACH_PROCESSOR = 8;
  private static final int WRITES = 30;

  /** A generous timeout that only catches hangs. */
  private static final Duration TIMEOUT = Duration.ofMinutes(25);

  private final List<Process> busy = new ArrayList<>();
  @TempDir private Path dir;

  @BeforeEach
  void keepTheProcessorsBusy() throws IOException {
    int count = BUSY_FOR_EACH_PROCESSOR * Runtime.getRuntime().availableProcessors();
    for (int i = 0; i < count; i++) {
      busy.add(new ProcessBuilder("sh", "-c", "while :; do :; done").start());
    }
  }

  @AfterEach
  void stop() {
    busy.forEach(Process::destroyForcibly);
  }

  @Test
  void a_swarm_forms_loses_no_write_and_replaces_no_task() throws Exception {
    Process up = up();
    try {
      awaitRunning(up);
      Set<String> tasks = runningTasks();
      write();
      assertThat(runningTasks()).as("tasks while the machine is busy").isEqualTo(tasks);
    } finally {
      end(up);
    }
    up = up();
    try {
      awaitRunning(up);
      assertThat(listed("/services", "/Spec/Name"))
          .as("after a restart of all")
          .containsAll(IntStream.range(0, WRITES).mapToObj(i -> "w" + i).toList());
      node(1).send("DELETE", "/services/hello", "");
      await("end of the tasks").atMost(TIMEOUT).until(() -> listed("/tasks", "/ID").isEmpty());
    } finally {
      end(up);
    }
  }

  private Process up() throws IOException {
    Files.deleteIfExists(console());
    ProcessBuilder builder =
        NodeProcess.builder("up").redirectErrorStream(true).redirectOutput(console().toFile());
    builder.environment().put("XDG_STATE_HOME", dir.toString());
    builder.environment().put("WAGGLE_ENGINE", "unix://" + dir.resolve("no-engine"));
    return builder.start();
  }

  private Path console() {
    return dir.resolve("console");
  }

  private void awaitRunning(Process up) throws IOException {
    await("three tasks")
        .atMost(TIMEOUT)
        .until(() -> !up.isAlive() || said().contains("3 of 3 tasks of hello run"));
    assertThat(up.isAlive()).as(said()).isTrue();
  }

  private String said() throws IOException {
    return Files.readString(console());
  }

  private static void end(Process up) throws InterruptedException {
    up.destroy();
    if (!up.waitFor(5, TimeUnit.MINUTES)) {
      up.descendants().forEach(ProcessHandle::destroyForcibly);
      up.destroyForcibly();
    }
  }

  private UnixHttp node(int number) {
    return new UnixHttp(dir.resolve("waggle/up/" + number + "/waggle.sock"));
  }

  /** Retries each create until it succeeds, or conflicts with its own earlier attempt. */
  private void write() {
    for (int i = 0; i < WRITES; i++) {
      UnixHttp node = node(1 + i % 3);
      String spec =
          """
          {"Name":"w%d","Mode":{"Replicated":{"Replicas":0}},
          "TaskTemplate":{"ContainerSpec":{"Image":"alpine"}}}\
          """
              .formatted(i);
      await("write " + i)
          .atMost(TIMEOUT)
          .ignoreExceptionsInstanceOf(IOException.class)
          .until(() -> Set.of(201, 409).contains(node.post("/services/create", spec).status()));
    }
  }

  private Set<String> runningTasks() {
    return listed("/tasks?filters=%7B%22desired-state%22%3A%5B%22running%22%5D%7D", "/ID");
  }

  private Set<String> listed(String path, String field) {
    JsonNode listed =
        await(path)
            .atMost(TIMEOUT)
            .ignoreExceptionsInstanceOf(IOException.class)
            .until(() -> node(1).get(path), answer -> answer.status() == 200)
            .json();
    return StreamSupport.stream(listed.spliterator(), false)
        .map(one -> one.at(field).asText())
        .collect(Collectors.toSet());
  }
}
