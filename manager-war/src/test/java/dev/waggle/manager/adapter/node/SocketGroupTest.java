package dev.waggle.manager.adapter.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SocketGroupTest {
  @Test
  void the_group_passes_the_directory_until_a_start_without_it(@TempDir Path data)
      throws IOException {
    try (DataDirectory dataDirectory = DataDirectory.open(data, false)) {
      dataDirectory.setSocketGroup(
          SocketGroup.named(Files.getAttribute(data, "unix:gid").toString()));
      assertThat(mode(data)).isEqualTo("rwx--x---");
      assertThat(mode(dataDirectory.raftDirectory())).isEqualTo("rwx------");
    }
    DataDirectory.open(data, false).close();
    assertThat(mode(data)).isEqualTo("rwx------");
  }

  @Test
  void a_group_that_does_not_exist_is_refused() {
    assertThatThrownBy(() -> SocketGroup.named("no-such-group"))
        .hasMessageEndingWith("does not exist: create it with groupadd no-such-group");
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}
