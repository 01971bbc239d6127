package dev.waggle.agent.adapter.engine.docker.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.HostsEntry;
import dev.waggle.model.id.TaskId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostsOverridesTest {
  private static final TaskId TASK = new TaskId("a".repeat(25));

  @Test
  void overrides_spare_the_tasks_own_lines_and_the_next_jvm_takes_them_back(@TempDir Path directory)
      throws IOException {
    Path file = Files.createDirectory(directory.resolve(TASK.value())).resolve("hosts");
    HostsOverrides overrides = new HostsOverrides(directory, Runnable::run);
    overrides.setOverrides(
        Map.of(TASK, List.of(new HostsEntry("db", "10.0.1.2"), new HostsEntry("own", "10.0.1.3"))));
    overrides.write(TASK, "10.0.1.9\tOwn\n");
    Files.writeString(file, "192.0.2.1 appended\n", StandardOpenOption.APPEND);
    assertThat(addresses(file)).containsExactly("10.0.1.9", "10.0.1.2", "192.0.2.1");

    overrides.setOverrides(Map.of(TASK, List.of(new HostsEntry("db", "10.0.1.4"))));
    assertThat(addresses(file)).containsExactly("10.0.1.9", "192.0.2.1", "10.0.1.4");

    new HostsOverrides(directory, Runnable::run).setOverrides(Map.of());
    assertThat(addresses(file)).containsExactly("10.0.1.9", "192.0.2.1");
  }

  @Test
  void a_blocked_file_takes_one_thread_and_holds_up_no_other_task(@TempDir Path directory)
      throws IOException {
    TaskId other = new TaskId("b".repeat(25));
    Files.createDirectory(directory.resolve(other.value()));
    Path file = Files.createDirectory(directory.resolve(TASK.value())).resolve("hosts");
    List<Runnable> blocked = new ArrayList<>();
    HostsOverrides overrides = new HostsOverrides(directory, blocked::add);
    overrides.write(TASK, "10.0.1.9\town\n");

    overrides.setOverrides(Map.of(TASK, List.of(new HostsEntry("db", "10.0.1.2"))));
    overrides.setOverrides(Map.of(TASK, List.of(new HostsEntry("db", "10.0.1.4"))));
    overrides.write(other, "10.0.1.8\tother\n");

    assertThat(blocked).hasSize(1);
    blocked.getFirst().run();
    assertThat(addresses(file)).containsExactly("10.0.1.9", "10.0.1.4");
  }

  private static Stream<String> addresses(Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split("\\s", 2)[0]);
  }
}
