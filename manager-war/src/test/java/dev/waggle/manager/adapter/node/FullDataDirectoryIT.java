package dev.waggle.manager.adapter.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.waggle.protocol.LockSetting;
import dev.waggle.testing.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificate and key on a disk with room for some of their files. */
class FullDataDirectoryIT {
  private static final int PAGE = 4096;

  @TempDir private Path temp;

  @Test
  void a_renewal_changes_all_files_or_none_and_says_why() throws IOException {
    try (SmallDisk disk = SmallDisk.mount(temp, 256);
        DataDirectory dataDirectory = DataDirectory.open(disk.path().resolve("data"), false)) {
      dataDirectory.install(
          DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE);
      Map<String, String> before = files(dataDirectory);
      int refusals = 0;
      while (isRefused(dataDirectory, disk, refusals)) {
        assertThat(files(dataDirectory)).isEqualTo(before);
        assertThat(dataDirectory.credentials()).contains(DataDirectories.CREDENTIALS);
        refusals++;
      }

      assertThat(refusals).isPositive();
      assertThat(files(dataDirectory)).containsOnlyKeys(before.keySet());
      assertThat(files(dataDirectory).values()).contains("cert 2 longer", "key 2", "root 2");
    }
  }

  private static boolean isRefused(DataDirectory dataDirectory, SmallDisk disk, int pagesLeft)
      throws IOException {
    Path left = Files.write(disk.path().resolve("left"), new byte[pagesLeft * PAGE]);
    disk.fill();
    Files.delete(left);
    Throwable refusal =
        catchThrowable(() -> dataDirectory.replace(DataDirectories.RENEWED, DataDirectories.NEXT));
    disk.free();
    if (refusal != null) {
      assertThat(refusal).hasMessageContaining("No space left on device");
    }
    return refusal != null;
  }

  private static Map<String, String> files(DataDirectory dataDirectory) throws IOException {
    Map<String, String> all = new TreeMap<>();
    try (Stream<Path> files = Files.list(dataDirectory.directory().resolve("node"))) {
      for (Path file : files.toList()) {
        all.put(file.getFileName().toString(), Files.readString(file));
      }
    }
    return all;
  }
}
