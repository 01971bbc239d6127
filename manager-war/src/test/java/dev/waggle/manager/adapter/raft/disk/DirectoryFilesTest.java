package dev.waggle.manager.adapter.raft.disk;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.testing.DiskWatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes must reach the disk before the call returns, since they are then acknowledged. */
class DirectoryFilesTest {
  @TempDir private Path dir;
  private DirectoryFiles files;

  @BeforeEach
  void open() {
    files = DirectoryFiles.open(dir);
  }

  @AfterEach
  void close() throws IOException {
    files.close();
  }

  private static ByteBuffer bytes() {
    return ByteBuffer.wrap(new byte[100]);
  }

  @Test
  void what_is_appended_is_forced() throws IOException {
    assertThat(DiskWatch.during(dir, () -> files.append("entries", bytes())))
        .containsExactly("write entries", "force entries");
  }

  /** If a power cut kept only the second sector, the few zeros before it would look like damage. */
  @Test
  void the_first_bytes_of_a_write_into_the_reserve_reach_the_disk_before_the_next_sector()
      throws IOException {
    files.append("entries", ByteBuffer.allocate(1024));
    files.resumeAt("entries", 500);
    ByteBuffer record = ByteBuffer.wrap("r".repeat(100).getBytes(US_ASCII));

    assertThat(DiskWatch.during(dir, () -> files.append("entries", record)))
        .containsExactly("write entries", "force entries", "write entries", "force entries");
    assertThat(Files.readString(dir.resolve("entries")))
        .isEqualTo("\0".repeat(500) + "r".repeat(100) + "\0".repeat(424));
  }

  @Test
  void what_replaces_a_file_is_forced_and_then_its_name() throws IOException {
    assertThat(DiskWatch.during(dir, () -> files.replace("meta", bytes())))
        .containsExactly("write meta.tmp", "force meta.tmp", "force .");
  }

  @Test
  void a_snapshot_is_forced_before_it_is_adopted_and_then_its_name() throws IOException {
    assertThat(DiskWatch.during(dir, () -> files.stage("snapshot", bytes())))
        .hasSize(2)
        .last()
        .asString()
        .startsWith("force snapshot");
    assertThat(DiskWatch.during(dir, () -> files.commitStaged("snapshot")))
        .containsExactly("force .");
  }
}
