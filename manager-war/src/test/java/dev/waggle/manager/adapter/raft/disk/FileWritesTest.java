package dev.waggle.manager.adapter.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.SyncFailedException;
import org.junit.jupiter.api.Test;

class FileWritesTest {
  private static final String FULL = "No space left on device";

  @Test
  void a_failed_fsync_is_final_even_if_it_failed_for_lack_of_space() {
    IOException write = new IOException(FULL);
    IOException fsync = new SyncFailedException("fsync failed: " + FULL);
    assertThat(FileWrites.lacksSpace(write)).isTrue();
    assertThat(FileWrites.lacksSpace(fsync)).isFalse();
    assertThat(FileWrites.lacksSpace(new IOException("Input/output error"))).isFalse();

    write.addSuppressed(fsync); // while the write was undone
    assertThat(FileWrites.lacksSpace(write)).isFalse();
  }
}
