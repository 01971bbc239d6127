package dev.waggle.manager.adapter.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.testing.DiskWatch;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each step is complete on the disk when it returns. */
class DiskTest {
  private final Disk disk = new Disk();
  @TempDir private Path dir;

  @Test
  void a_new_file_is_forced() throws IOException {
    assertThat(DiskWatch.during(dir, () -> disk.create(dir.resolve("file"), new byte[100])))
        .containsExactly("write file", "force file");
  }

  @Test
  void the_names_in_a_directory_are_forced() throws IOException {
    assertThat(DiskWatch.during(dir, () -> disk.sync(dir))).containsExactly("force .");
  }
}
