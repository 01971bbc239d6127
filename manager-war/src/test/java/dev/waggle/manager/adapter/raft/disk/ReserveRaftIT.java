package dev.waggle.manager.adapter.raft.disk;

import static dev.waggle.manager.adapter.raft.disk.SimulatedDisk.CIPHER;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.raft.LogEntry;
import dev.waggle.manager.core.raft.StoredSnapshot;
import dev.waggle.testing.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log on a real disk that another program keeps full. */
class ReserveRaftIT {
  @TempDir private Path dir;
  private SmallDisk disk;
  private Path raft;
  private DirectoryFiles files;
  private ChecksummedLog log;

  @BeforeEach
  void mount() throws IOException {
    disk = SmallDisk.mount(dir.resolve("disk"), 80 << 10);
    raft = disk.path().resolve("raft");
    open();
    append(100);
    files.refillReserve();
    assertThat(files.isShortOfSpace()).isFalse();
  }

  @AfterEach
  void unmount() throws IOException {
    if (disk != null) {
      log.close();
      disk.close();
    }
  }

  private void open() {
    files = DirectoryFiles.open(raft);
    log = ChecksummedLog.open(files, CIPHER);
  }

  private void reopen() throws IOException {
    log.close();
    open();
  }

  private void append(int bytes) {
    log.append(log.lastAppended() + 1, List.of(new LogEntry(1, new byte[bytes], false)));
  }

  @Test
  void entries_votes_cuts_and_restarts_need_no_new_space() throws IOException {
    disk.keepFull();
    for (int term = 2; term < 12; term++) {
      append(100_000);
      log.vote(term, Optional.of("b.1"));
      if (term == 2) {
        log.truncateFrom(2);
        append(50_000);
      }
      reopen();
      assertThat(log.currentTerm()).isEqualTo(term);
      assertThat(log.vote()).contains("b.1");
      assertThat(log.lastAppended()).isEqualTo(term);
    }
    assertThat(log.entry(2).length()).isEqualTo(50_000);
    assertThat(log.lostRecord()).isEmpty();
  }

  @Test
  void a_used_up_reserve_stops_the_log_and_comes_back_with_the_room() throws IOException {
    disk.keepFull();
    assertThatThrownBy(
            () -> {
              while (true) {
                append(2_000_000);
              }
            })
        .hasMessageContaining("resumes by itself");
    long acknowledged = log.lastAppended();
    assertThat(acknowledged).isGreaterThan(8);
    assertThat(log.hasRunOutOfSpace()).isTrue();
    reopen();
    assertThat(log.lastAppended()).isEqualTo(acknowledged);
    append(1_000);

    disk.free();
    files.refillReserve();
    assertThat(files.isShortOfSpace()).isFalse();
    disk.keepFull();
    append(2_000_000);
    append(2_000_000);
    reopen();
    assertThat(log.lastAppended()).isEqualTo(acknowledged + 3);
  }

  /** The simulated disk appends only at the end of a file, as released versions do. */
  @Test
  void a_version_without_a_reserve_reads_all_of_it() throws IOException {
    disk.fill();
    append(100_000);
    log.vote(5, Optional.of("b.1"));
    SimulatedDisk older = new SimulatedDisk();
    for (String name : List.of("entries", "meta")) {
      older.put(name, Files.readAllBytes(raft.resolve(name)));
    }
    ChecksummedLog read = ChecksummedLog.open(older, CIPHER);
    assertThat(read.lastAppended()).isEqualTo(2);
    assertThat(read.vote()).contains("b.1");
    assertThat(read.lostRecord()).isEmpty();
  }

  @Test
  void a_copy_made_of_hard_links_is_not_wiped() throws IOException {
    Path copy = Files.createLink(disk.path().resolve("copy"), raft.resolve("entries"));
    byte[] before = Files.readAllBytes(copy);
    disk.fill();
    append(100_000);
    assertThat(Files.readAllBytes(copy)).startsWith(before);
  }

  /** Without a journal, a crash within a rename can leave both names. */
  @Test
  void a_reserve_that_is_the_file_itself_is_not_written_to() throws IOException {
    Path entries = raft.resolve("entries");
    long size = Files.size(entries);
    Files.delete(raft.resolve("entries.reserve"));
    Files.createLink(raft.resolve("entries.reserve"), entries);
    reopen();
    files.refillReserve();
    assertThat(Files.size(entries)).isEqualTo(size);
  }

  @Test
  void what_a_crash_left_in_the_reserve_never_becomes_part_of_the_log() throws IOException {
    append(100);
    append(100);
    Files.write(
        raft.resolve("entries.reserve"), Files.readAllBytes(raft.resolve("entries")), WRITE);
    Files.createLink(raft.resolve("entries.retired"), raft.resolve("entries"));
    reopen();
    disk.keepFull();
    log.truncateFrom(2);
    reopen();
    assertThat(log.lastAppended()).isEqualTo(1);
    assertThat(log.lostRecord()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void nothing_acknowledged_is_lost_while_the_disk_fills_and_empties(long seed) throws IOException {
    Random random = new Random(seed);
    List<byte[]> acknowledged = new ArrayList<>(List.of(new byte[100]));
    long term = 1;
    boolean full = false;
    for (int step = 0; step < 80; step++) {
      int action = random.nextInt(10);
      try {
        switch (action) {
          case 0 -> {
            if (full) {
              disk.free();
              files.refillReserve();
            } else {
              disk.keepFull();
            }
            full = !full;
          }
          case 1 -> {
            log.vote(term + 1, Optional.of("b.1"));
            term++;
          }
          case 2 -> {
            int kept = (int) Math.max(log.commitIndex(), acknowledged.size() - 2);
            log.truncateFrom(kept + 1);
            acknowledged.subList(kept, acknowledged.size()).clear();
          }
          case 3 -> compactAll();
          case 4 -> log.reseal(CIPHER);
          case 5 -> reopen();
          default -> {
            byte[] payload = new byte[random.nextInt(random.nextBoolean() ? 500 : 500_000)];
            random.nextBytes(payload);
            log.append(log.lastAppended() + 1, List.of(new LogEntry(1, payload, false)));
            acknowledged.add(payload);
          }
        }
      } catch (LogFailedException e) {
        assertThat(full).as("step %d: %s", step, e).isTrue();
        if (!e.isHarmless()) {
          assertThat(log.hasRunOutOfSpace()).isTrue();
          reopen();
        }
      }
      assertThat(log.currentTerm()).isEqualTo(term);
      assertThat(log.lostRecord()).isEmpty();
      assertThat(log.lastAppended()).isEqualTo(acknowledged.size());
      for (long index = log.base() + 1; index <= log.lastAppended(); index++) {
        assertThat(Arrays.equals(log.entry(index).payload(), acknowledged.get((int) index - 1)))
            .as("entry %d after step %d", index, step)
            .isTrue();
      }
    }
  }

  private void compactAll() {
    long last = log.lastAppended();
    if (last > log.snapshotIndex()) {
      log.commitIndex(last);
      StoredSnapshot snapshot = new StoredSnapshot(last, 1, List.of("a.1"), new byte[10_000]);
      log.stage(snapshot);
      log.compact(snapshot, last);
    }
  }

  @Test
  void votes_need_no_new_inode() throws IOException {
    disk.useUpInodes();
    for (int term = 2; term < 6; term++) {
      log.vote(term, Optional.of("b.1"));
    }
    reopen();
    assertThat(log.currentTerm()).isEqualTo(5);
  }
}
