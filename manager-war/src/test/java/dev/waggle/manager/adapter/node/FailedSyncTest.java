package dev.waggle.manager.adapter.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.manager.app.Identities;
import dev.waggle.node.NodeDirectory;
import dev.waggle.protocol.NodeIdentity.Stage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedSyncTest {
  @TempDir private Path temp;
  private boolean broken;

  /** The lifecycle uses the identity to tell whether a failed leave or forced init has begun. */
  @Test
  void after_a_failed_fsync_the_identity_is_the_one_that_the_next_start_finds() {
    Disk disk =
        new Disk() {
          @Override
          public void sync(Path directory) throws IOException {
            if (broken) {
              throw new IOException("Input/output error");
            }
          }
        };
    try (DataDirectory dataDirectory =
        DataDirectory.open(temp.resolve("data"), false, disk, "machine")) {
      dataDirectory.save(Identities.WORKER);
      broken = true;

      assertThatThrownBy(() -> dataDirectory.save(Identities.WORKER.withStage(Stage.LEAVING)))
          .isInstanceOf(UncheckedIOException.class);

      assertThat(dataDirectory.identity())
          .isEqualTo(new NodeDirectory(dataDirectory.directory()).identity());
    }
  }
}
