package dev.waggle.manager.adapter.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.node.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests of {@link DataDirectory} have format 1 and the marker of a wipe, with crashes. */
class NodeFilesUpgradeTest {
  @ParameterizedTest
  @ValueSource(strings = {".gate", "api/.gate"})
  void a_socket_that_a_killed_node_of_0_3_left_does_not_block_the_next_bind(
      String name, @TempDir Path data) throws IOException {
    DataDirectory.open(data, false).close();
    Files.createFile(Files.createDirectories(data.resolve(name)).resolve("s"));

    DataDirectory.open(data, false).close();

    assertThat(Files.deleteIfExists(data.resolve(name))).isTrue();
  }
}
