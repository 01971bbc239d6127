package dev.waggle.manager.adapter.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.protocol.LockSetting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A wipe that a full disk has interrupted never deletes what the node stores afterwards. */
class FailedWipeTest {
  @TempDir private Path data;
  private final FillingDisk disk = new FillingDisk();

  /** A disk that can be full. Creating an empty file still succeeds, since it needs no block. */
  private static final class FillingDisk extends Disk {
    private boolean full;
    private boolean fullAfterDelete;

    @Override
    public void create(Path file, byte[] bytes) throws IOException {
      if (bytes.length > 0 && full) {
        throw new IOException("No space left on device");
      }
      super.create(file, bytes);
    }

    @Override
    public void delete(Path file) throws IOException {
      if (fullAfterDelete && file.endsWith("entries")) {
        full = true;
      }
      super.delete(file);
    }
  }

  private DataDirectory open() {
    return DataDirectory.open(data, false, disk, DataDirectories.MACHINE);
  }

  private void failToWipe(DataDirectory dataDirectory) {
    disk.full = true;
    assertThatThrownBy(dataDirectory::wipe).isInstanceOf(UncheckedIOException.class);
    disk.full = false;
  }

  private static Path writeLog(DataDirectory dataDirectory) throws IOException {
    dataDirectory.raftKey();
    return Files.writeString(dataDirectory.raftDirectory().resolve("entries"), "acknowledged");
  }

  @Test
  void a_later_swarm_survives_the_next_start() throws IOException {
    Path log;
    try (DataDirectory dataDirectory = open()) {
      failToWipe(dataDirectory);
      dataDirectory.install(
          DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE);
      log = writeLog(dataDirectory);
    }
    try (DataDirectory dataDirectory = open()) {
      assertThat(dataDirectory.credentials()).contains(DataDirectories.CREDENTIALS);
      assertThat(log).exists();
    }
  }

  @Test
  void a_later_join_survives_the_next_start() {
    try (DataDirectory dataDirectory = open()) {
      failToWipe(dataDirectory);
      dataDirectory.save(DataDirectories.JOIN);
    }
    try (DataDirectory dataDirectory = open()) {
      assertThat(dataDirectory.pendingJoin()).contains(DataDirectories.JOIN);
    }
  }

  @Test
  void a_swarm_that_an_older_version_stored_beside_the_marker_survives() throws IOException {
    Path log;
    try (DataDirectory dataDirectory = open()) {
      dataDirectory.install(
          DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE);
      log = writeLog(dataDirectory);
    }
    Path marker = Files.createFile(data.resolve(DataDirectory.WIPING));
    Files.setLastModifiedTime(marker, FileTime.from(Instant.parse("2020-01-01T00:00:00Z")));
    try (DataDirectory dataDirectory = open()) {
      assertThat(dataDirectory.credentials()).contains(DataDirectories.CREDENTIALS);
      assertThat(log).exists();
      assertThat(marker).doesNotExist();
    }
  }

  @Test
  void a_change_of_role_counts_once_it_is_stored_and_its_new_log_survives() throws IOException {
    Path log;
    try (DataDirectory dataDirectory = open()) {
      dataDirectory.install(
          DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE);
      writeLog(dataDirectory);
      disk.fullAfterDelete = true;
      dataDirectory.replaceAndDropLog(
          DataDirectories.RENEWED, DataDirectories.NEXT, LockSetting.NONE);
      assertThat(disk.full).isTrue();
      disk.fullAfterDelete = false;
      disk.full = false;
      log = writeLog(dataDirectory);
    }
    try (DataDirectory dataDirectory = open()) {
      assertThat(dataDirectory.credentials()).contains(DataDirectories.NEXT);
      assertThat(log).exists();
    }
  }
}
