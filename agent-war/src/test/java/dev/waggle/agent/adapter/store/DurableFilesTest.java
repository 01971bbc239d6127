package dev.waggle.agent.adapter.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.node.WholeFile;
import dev.waggle.testing.DiskWatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that writes reach the disk before the call returns. */
class DurableFilesTest {
  private static final byte[] CONTENT = new byte[100];

  @TempDir private Path dir;

  @Test
  void a_file_is_forced_and_then_its_name() throws IOException {
    assertThat(DiskWatch.during(dir, () -> WholeFile.replaceDurably(dir, Map.of("task", CONTENT))))
        .containsExactly("write task.new", "force task.new", "force .");
  }

  @Test
  void what_is_written_in_its_place_is_forced() throws IOException {
    WholeFile.replaceDurably(dir, Map.of("task", CONTENT));
    assertThat(DiskWatch.during(dir, () -> DurableFiles.overwrite(dir.resolve("task"), CONTENT)))
        .containsExactly("write task", "force task");
  }

  @Test
  void that_a_file_is_gone_is_forced() throws IOException {
    WholeFile.replaceDurably(dir, Map.of("task", CONTENT));
    assertThat(DiskWatch.during(dir, () -> DurableFiles.delete(dir.resolve("task"))))
        .containsExactly("force .");
  }
}
