package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.PinnedName;
import dev.waggle.model.id.TaskId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostsPinsTest {
  private static final TaskId TASK = new TaskId("a".repeat(25));

  @Test
  void pins_spare_the_tasks_own_lines_and_the_next_jvm_takes_them_back(@TempDir Path directory)
      throws IOException {
    Path file = Files.createDirectory(directory.resolve(TASK.value())).resolve("hosts");
    HostsPins pins = new HostsPins(directory);
    pins.keep(
        Map.of(TASK, List.of(new PinnedName("db", "10.0.1.2"), new PinnedName("own", "10.0.1.3"))));
    pins.write(TASK, "10.0.1.9\tOwn\n");
    Files.writeString(file, "192.0.2.1 appended\n", StandardOpenOption.APPEND);
    assertThat(addresses(file)).containsExactly("10.0.1.9", "10.0.1.2", "192.0.2.1");

    pins.keep(Map.of(TASK, List.of(new PinnedName("db", "10.0.1.4"))));
    assertThat(addresses(file)).containsExactly("10.0.1.9", "192.0.2.1", "10.0.1.4");

    new HostsPins(directory).keep(Map.of());
    assertThat(addresses(file)).containsExactly("10.0.1.9", "192.0.2.1");
  }

  private static Stream<String> addresses(Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split("\\s", 2)[0]);
  }
}
