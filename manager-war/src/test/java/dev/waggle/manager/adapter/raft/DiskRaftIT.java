package dev.waggle.manager.adapter.raft;

import static dev.waggle.manager.core.raft.RecordingMachine.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.raft.disk.ChecksummedLog;
import dev.waggle.manager.adapter.raft.disk.DirectoryFiles;
import dev.waggle.manager.adapter.raft.disk.LogFiles;
import dev.waggle.manager.core.raft.DamagedLogException;
import dev.waggle.manager.core.raft.Leadership;
import dev.waggle.manager.core.raft.RaftStartException;
import dev.waggle.manager.core.raft.RaftTuning;
import dev.waggle.manager.core.raft.RecordingMachine;
import dev.waggle.manager.core.raft.StoredSnapshot;
import dev.waggle.testing.SmallDisk;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests real Raft members on disks that are full, slow, damaged or rolled back. */
class DiskRaftIT {
  private static final List<String> THREE = List.of("a.1", "b.1", "c.1");

  @TempDir private Path dir;

  @AfterEach
  void nothing_is_left_behind() {
    Members.awaitNoRaftThreads();
  }

  @Test
  void the_leaders_full_disk_loses_nothing_that_was_acknowledged() throws Exception {
    fullDisk(true);
  }

  @Test
  void a_followers_full_disk_loses_nothing_that_was_acknowledged() throws Exception {
    fullDisk(false);
  }

  /** The member with the full disk drops out and rejoins once it has space. Others continue. */
  private void fullDisk(boolean ofTheLeader) throws Exception {
    try (SmallDisk disk = SmallDisk.mount(dir.resolve("b.1"), 1024);
        RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1", "b.1", "c.1")) {
      RealGroup.Member victim = group.members.get("b.1");
      assertThat(victim.config.dir()).isEqualTo(disk.path());
      while ((group.awaitLeader() == victim) != ofTheLeader) {
        group.awaitLeader().group().resign().get(30, TimeUnit.SECONDS);
        group.write();
      }
      group.write(10);
      disk.fill();
      for (int i = 0; i < 4; i++) {
        group.writePadded(4_000);
      }
      group.await("it left", () -> victim.machine.stopped().isPresent());
      assertThat(victim.group().status().failure().orElseThrow())
          .contains("No space left on device", "free some disk space");
      group.write(5);
      group.stop(victim);
      disk.free();
      group.start("b.1", THREE);
      group.write(5);
      group.awaitAgreement();
    }
  }

  @Test
  void a_snapshot_that_does_not_fit_stops_nothing_and_is_written_later() throws Exception {
    try (SmallDisk disk = SmallDisk.mount(dir.resolve("a.1"), 1024);
        RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1")) {
      group.write(3);
      RaftGroup only = group.awaitLeader().group();
      disk.fill();
      CompletableFuture<Void> written = only.snapshot();
      assertThatThrownBy(() -> written.get(2, TimeUnit.SECONDS))
          .isInstanceOf(TimeoutException.class);
      group.write(1); // into the last block of the file
      assertThat(only.status().failure()).isEmpty();
      group.await(
          "nothing is staged",
          () -> !List.of(disk.path().toFile().list()).toString().contains(".staged"));
      disk.free();
      written.get(2, TimeUnit.MINUTES);
      assertThat(disk.path().resolve("snapshot")).exists();
    }
  }

  @Test
  void a_snapshot_with_the_log_of_before_applies_nothing_twice() throws Exception {
    try (RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1")) {
      group.write(20);
      RealGroup.Member a = group.members.get("a.1");
      group.stop(a);
      Path entries = a.config.dir().resolve("entries");
      byte[] before = Files.readAllBytes(entries);
      long index = a.machine.appliedIndex();
      try (ChecksummedLog log =
          ChecksummedLog.open(DirectoryFiles.open(a.config.dir()), RealGroup.CIPHER)) {
        StoredSnapshot own =
            new StoredSnapshot(index, log.termAt(index), List.of("a.1"), a.machine.snapshot());
        log.stage(own);
        log.compact(own, index);
      }
      Files.write(entries, before); // as if power failed before the log was truncated
      group.start("a.1");
      assertThat(a.machine.installs()).isEqualTo(1);
      assertThat(a.machine.applied()).containsExactlyElementsOf(group.acknowledged);
      group.write(5);
      group.awaitAgreement();
    }
  }

  @Test
  void an_entry_of_two_megabytes_is_replicated_and_one_byte_more_is_refused() throws Exception {
    try (RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1", "b.1", "c.1")) {
      assertThat(group.writePadded(RaftGroup.MAX_PAYLOAD)).hasSize(RaftGroup.MAX_PAYLOAD);
      RaftGroup leader = group.awaitLeader().group();
      assertThatThrownBy(() -> leader.propose(1, new byte[RaftGroup.MAX_PAYLOAD + 1]))
          .isInstanceOf(IllegalArgumentException.class);
      group.write(3);
      group.awaitAgreement();
      RealGroup.Member c = group.members.get("c.1");
      group.stop(c);
      group.start("c.1", THREE);
      group.write(1);
      group.awaitAgreement();
    }
  }

  @Test
  void a_follower_with_a_slow_disk_holds_up_nobody_and_loses_nothing() throws Exception {
    try (RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1", "b.1", "c.1")) {
      RealGroup.Member slow =
          group.members.values().stream()
              .filter(m -> m != group.awaitLeader())
              .findFirst()
              .orElseThrow();
      group.stop(slow);
      slow.disk = path -> new SlowFiles(DirectoryFiles.open(path));
      group.start(slow.config.raftId(), THREE);
      group.write(100);
      assertThat(slow.machine.stopped()).isEmpty();
      group.awaitAgreement();
    }
  }

  /** Delays each append. */
  private record SlowFiles(LogFiles files) implements LogFiles {
    @Override
    public Optional<byte[]> read(String name) throws IOException {
      return files.read(name);
    }

    @Override
    public void force(String... names) throws IOException {
      files.force(names);
    }

    @Override
    public void append(String name, ByteBuffer bytes) throws IOException {
      try {
        Thread.sleep(50);
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
      files.append(name, bytes);
    }

    @Override
    public void replace(String name, ByteBuffer content) throws IOException {
      files.replace(name, content);
    }

    @Override
    public void stage(String name, ByteBuffer content) throws IOException {
      files.stage(name, content);
    }

    @Override
    public void commitStaged(String name) throws IOException {
      files.commitStaged(name);
    }

    @Override
    public void keepPrevious(String name) throws IOException {
      files.keepPrevious(name);
    }

    @Override
    public void overwriteUnsynced(String name, ByteBuffer content) throws IOException {
      files.overwriteUnsynced(name, content);
    }

    @Override
    public void close() throws IOException {
      files.close();
    }
  }

  /** End to end: the damaged log is rejected, and a new member with an empty log takes over. */
  @Test
  void a_damaged_member_is_removed_and_comes_back_under_a_new_id() throws Exception {
    try (RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1", "b.1", "c.1")) {
      group.write(20);
      group.awaitAgreement();
      RealGroup.Member damaged = group.members.get("c.1");
      group.kill(damaged);
      Path entries = damaged.config.dir().resolve("entries");
      byte[] content = Files.readAllBytes(entries);
      content[content.length / 2] ^= 1;
      Files.write(entries, content);
      assertThatThrownBy(() -> group.start("c.1", THREE)).isInstanceOf(DamagedLogException.class);
      group.members.remove("c.1");
      group.awaitLeader().group().removeVoter("c.1").get(30, TimeUnit.SECONDS);
      group.learn("c.4");
      group.promote("c.4");
      group.stop(group.members.get("a.1"));
      group.write(5);
      group.start("a.1", List.of("a.1", "b.1", "c.4"));
      group.awaitAgreement();
      assertThat(group.awaitLeader().group().status().voters())
          .containsExactlyInAnyOrder("a.1", "b.1", "c.4");
    }
  }

  /** Simulates power cuts: first two logs end in a torn record, then all three end in zeros. */
  @Test
  void three_that_lose_power_while_they_write_come_back_by_themselves() throws Exception {
    try (RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1", "b.1", "c.1")) {
      group.write(5);
      cutPower(group, THREE.subList(1, 3), Arrays.copyOf(new byte[] {1, 2, 3}, 40));
      group.write(5);
      cutPower(group, THREE, new byte[200]);
      group.write(5);
      group.awaitAgreement();
    }
  }

  private static void cutPower(RealGroup group, List<String> torn, byte[] end) throws Exception {
    for (RealGroup.Member member : group.members.values()) {
      group.kill(member);
    }
    for (String id : torn) {
      Path entries = group.members.get(id).config.dir().resolve("entries");
      Files.write(entries, end, StandardOpenOption.APPEND);
    }
    for (String id : THREE) {
      group.start(id, THREE);
    }
  }

  @Test
  void silent_connections_to_the_raft_port_keep_nobody_out() throws Exception {
    try (RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1")) {
      InetSocketAddress bind = group.members.get("a.1").config.bind();
      try (Socket one = new Socket(bind.getAddress(), bind.getPort());
          Socket two = new Socket(bind.getAddress(), bind.getPort());
          Socket three = new Socket(bind.getAddress(), bind.getPort())) {
        group.learn("b.1");
        group.promote("b.1");
        group.write(5);
        group.awaitAgreement();
        assertThat(List.of(one, two, three)).allMatch(Socket::isConnected);
      }
    }
  }

  @Test
  void what_is_lost_when_the_only_voter_wrote_it_last_needs_the_operator() throws Exception {
    try (RealGroup group = RealGroup.of(dir, RaftTuning.DEFAULT, "a.1")) {
      group.write(5);
      RealGroup.Member a = group.members.get("a.1");
      group.kill(a);
      Path entries = a.config.dir().resolve("entries");
      byte[] content = Files.readAllBytes(entries);
      content[content.length - 2] ^= 1; // only the end marker follows
      Files.write(entries, content);
      Files.deleteIfExists(a.config.dir().resolve("commit")); // the power cut lost this hint
      assertThatThrownBy(() -> group.start("a.1"))
          .isExactlyInstanceOf(RaftStartException.class)
          .hasMessageContaining("--accept-cut");
      RecordingMachine machine = new RecordingMachine();
      try (RaftGroup accepted =
          RaftGroup.open(
              a.config.withAcceptedLostRecord(Optional.of(RaftConfig.ANY_LOST_RECORD)),
              RealGroup.CIPHER,
              machine)) {
        group.await("leads again", () -> machine.leadership() instanceof Leadership.Leading);
        long term = accepted.status().term();
        accepted.propose(term, bytes("after")).get(30, TimeUnit.SECONDS);
        List<String> applied = machine.applied();
        int kept = applied.size() - 1; // the record may have been one of Raft's own
        assertThat(kept).isBetween(4, 5);
        assertThat(applied.subList(0, kept)).isEqualTo(group.acknowledged.subList(0, kept));
        assertThat(applied).last().isEqualTo("after");
      }
    }
  }
}
