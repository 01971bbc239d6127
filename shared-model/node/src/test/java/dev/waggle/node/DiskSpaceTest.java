package dev.waggle.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSpaceTest {
  @Test
  void no_space_and_an_exceeded_quota_are_a_full_disk_also_as_a_cause() {
    IOException noInode = new FileSystemException("/data/meta", null, "No space left on device");

    assertThat(DiskSpace.isFull(new IllegalStateException(new UncheckedIOException(noInode))))
        .isTrue();
    assertThat(DiskSpace.isFull(new IOException("Disk quota exceeded"))).isTrue();
    assertThat(DiskSpace.isFull(new IOException("Превышена дисковая квота"))).isTrue();
    assertThat(DiskSpace.isFull(new FileNotFoundException("/a (No space left on device)")))
        .isTrue();
  }

  @Test
  void other_errors_are_not_whatever_the_file_is_called() {
    assertThat(DiskSpace.isFull(new IOException("Input/output error"))).isFalse();
    assertThat(DiskSpace.isFull(new IOException())).isFalse();
    assertThat(DiskSpace.isFull(new IllegalStateException("No space left on device"))).isFalse();
    assertThat(DiskSpace.isFull(new FileSystemException("/quota/a", null, "Is a directory")))
        .isFalse();
    assertThat(DiskSpace.isFull(new FileNotFoundException("/quota/a (Is a directory)"))).isFalse();
  }

  @Test
  void the_free_space_of_a_missing_directory_is_unknown(@TempDir Path dir) {
    assertThat(DiskSpace.free(dir)).isPresent();
    assertThat(DiskSpace.free(dir.resolve("missing"))).isEmpty();
  }
}
