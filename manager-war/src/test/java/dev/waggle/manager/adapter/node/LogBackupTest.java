package dev.waggle.manager.adapter.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.protocol.NodeIdentity.Stage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogBackupTest {
  @TempDir private Path log;
  private LogBackup backup;

  @BeforeEach
  void a_log() throws IOException {
    backup = new LogBackup(log);
    Files.writeString(log.resolve("entries"), "one two");
    Files.writeString(log.resolve("meta"), "term 3");
  }

  @Test
  void what_was_kept_is_put_back_whole_also_twice() throws IOException {
    backup.save(DataDirectories.IDENTITY);
    Files.writeString(log.resolve("entries"), "one two three");
    Files.writeString(log.resolve("snapshot"), "new");
    Files.delete(log.resolve("meta"));
    backup.save(
        DataDirectories.RENEWED.withStage(
            Stage.FORCING)); // a retry after a kill must keep the first copy

    for (int i = 0; i < 2; i++) {
      assertThat(backup.restore()).contains(DataDirectories.IDENTITY);
      assertThat(log.resolve("entries")).hasContent("one two");
      assertThat(log.resolve("meta")).hasContent("term 3");
      assertThat(log.resolve("snapshot")).doesNotExist();
    }
    backup.drop();
    assertThat(backup.restore()).isEmpty();
    assertThat(log).isDirectoryNotContaining(Files::isDirectory);
  }

  /** The node was killed before storing the new epoch, so the old epoch's log kept growing. */
  @Test
  void a_copy_that_was_forgotten_is_not_put_back() throws IOException {
    backup.save(DataDirectories.IDENTITY);
    Files.writeString(log.resolve("entries"), "one two three");

    backup.save(DataDirectories.RENEWED);

    assertThat(backup.restore()).contains(DataDirectories.RENEWED);
    assertThat(log.resolve("entries")).hasContent("one two three");
  }

  /** The next start must detect a partly restored log, so that no new epoch is based on it. */
  @Test
  void a_kill_while_the_log_is_put_back_leaves_it_whole_or_says_so() throws IOException {
    int kills = 0;
    boolean killed = true;
    while (killed) {
      backup.drop();
      Files.writeString(log.resolve("entries"), "one two");
      Files.writeString(log.resolve("meta"), "term 3");
      backup.save(DataDirectories.IDENTITY);
      Files.writeString(log.resolve("entries"), "one two three");

      killed = isKilledBefore(kills++);

      assertThat(backup.isRestoring() || isWhole()).as("killed before step " + kills).isTrue();
      assertThat(backup.restore()).contains(DataDirectories.IDENTITY);
      assertThat(log.resolve("entries")).hasContent("one two");
      assertThat(log.resolve("meta")).hasContent("term 3");
    }
    assertThat(kills).isGreaterThan(3);
  }

  private boolean isKilledBefore(int step) {
    try {
      new LogBackup(log, new CrashingDisk(step)).restore();
      return false;
    } catch (CrashingDisk.Crash _) {
      return true;
    }
  }

  private boolean isWhole() throws IOException {
    return Files.exists(log.resolve("meta"))
        && Files.exists(log.resolve("entries"))
        && Files.readString(log.resolve("entries")).equals("one two three");
  }

  /** The node was killed during the copy, before the log was changed. */
  @Test
  void half_a_copy_is_none() throws IOException {
    Path half = Files.createDirectory(log.resolve("before-force"));
    Files.writeString(half.resolve("entries"), "one");

    assertThat(backup.restore()).isEmpty();
    backup.save(DataDirectories.IDENTITY);
    assertThat(half.resolve("entries")).hasContent("one two");
  }
}
