package dev.waggle.manager.adapter.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.manager.core.membership.lifecycle.PendingJoin;
import dev.waggle.model.spec.Role;
import dev.waggle.node.NodeDirectory;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeCredentials;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.DiskIdentity;
import dev.waggle.protocol.RaftMembership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills each change of a data directory at every step, and again during recovery. */
class DataDirectoryCrashTest {
  private static final int MORE_THAN_ANY_CHANGE_HAS = 100;

  @TempDir Path temp;
  private int directories;

  /** All that a start of the node would find. */
  private record Found(
      Optional<NodeIdentity> identity,
      Optional<NodeCredentials> credentials,
      Optional<PendingJoin> join,
      boolean log,
      boolean key) {

    static Found in(DataDirectory dataDirectory) throws IOException {
      return new Found(
          dataDirectory.identity().map(i -> i.withDiskIdentity(DiskIdentity.NONE)),
          dataDirectory.credentials(),
          dataDirectory.pendingJoin(),
          !isEmpty(dataDirectory.raftDirectory()),
          Files.exists(dataDirectory.directory().resolve("node/raft.key")));
    }
  }

  private static final Found NOTHING =
      new Found(Optional.empty(), Optional.empty(), Optional.empty(), false, false);
  private static final Found JOINING =
      new Found(
          Optional.empty(), Optional.empty(), Optional.of(DataDirectories.JOIN), false, false);
  private static final Found MANAGER =
      new Found(
          Optional.of(DataDirectories.IDENTITY),
          Optional.of(DataDirectories.CREDENTIALS),
          Optional.empty(),
          true,
          true);

  @Test
  void a_join_is_kept_or_not() throws IOException {
    killEverywhere(
        _ -> {}, dataDirectory -> dataDirectory.save(DataDirectories.JOIN), NOTHING, JOINING);
  }

  @Test
  void becoming_a_member_happens_at_once() throws IOException {
    killEverywhere(
        dataDirectory -> dataDirectory.save(DataDirectories.JOIN),
        dataDirectory ->
            dataDirectory.install(
                DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE),
        JOINING,
        new Found(
            Optional.of(DataDirectories.IDENTITY),
            Optional.of(DataDirectories.CREDENTIALS),
            Optional.empty(),
            false,
            false));
  }

  @Test
  void certificate_key_and_root_are_replaced_together() throws IOException {
    killEverywhere(
        DataDirectoryCrashTest::becomeManager,
        dataDirectory -> dataDirectory.replace(DataDirectories.IDENTITY, DataDirectories.NEXT),
        MANAGER,
        new Found(
            Optional.of(DataDirectories.IDENTITY),
            Optional.of(DataDirectories.NEXT),
            Optional.empty(),
            true,
            true));
  }

  @Test
  void a_voter_list_is_the_old_one_or_the_new_one() throws IOException {
    NodeIdentity next =
        DataDirectories.IDENTITY.withRaftMember(
            DataDirectories.IDENTITY
                .raftMember()
                .orElseThrow()
                .withVoters(List.of(new RaftMembership.Voter("x.1", "10.56.0.2:2378"))));
    killEverywhere(
        DataDirectoryCrashTest::becomeManager,
        dataDirectory -> dataDirectory.save(next),
        MANAGER,
        new Found(
            Optional.of(next),
            Optional.of(DataDirectories.CREDENTIALS),
            Optional.empty(),
            true,
            true));
  }

  @Test
  void another_member_never_finds_the_old_log() throws IOException {
    killEverywhere(
        DataDirectoryCrashTest::becomeManager,
        dataDirectory ->
            dataDirectory.replaceAndDropLog(
                DataDirectories.RENEWED, DataDirectories.NEXT, LockSetting.NONE),
        MANAGER,
        new Found(
            Optional.of(DataDirectories.RENEWED),
            Optional.of(DataDirectories.NEXT),
            Optional.empty(),
            false,
            false));
  }

  @Test
  void a_log_set_aside_is_never_lost_and_keeps_its_key() throws IOException {
    for (int step = 0; step < MORE_THAN_ANY_CHANGE_HAS; step++) {
      Path directory = prepared(DataDirectoryCrashTest::becomeManager);
      byte[] key = Files.readAllBytes(directory.resolve("node/raft.key"));
      boolean killed =
          killed(directory, step, dataDirectory -> dataDirectory.setRaftAside(Instant.EPOCH));
      try (DataDirectory dataDirectory = open(directory, new QuickDisk())) {
        dataDirectory.setRaftAside(Instant.EPOCH.plusMillis(1));
        assertThat(dataDirectory.raftDirectory()).isEmptyDirectory();
        List<Path> kept = aside(directory);
        assertThat(kept).as("killed at step %d", step).hasSize(1);
        assertThat(kept.getFirst().resolve("old/log.0")).hasContent("entries");
        byte[] theirs =
            Files.exists(kept.getFirst().resolve("raft.key"))
                ? Files.readAllBytes(kept.getFirst().resolve("raft.key"))
                : dataDirectory.raftKey();
        assertThat(theirs).isEqualTo(key);
        dataDirectory.wipe();
        assertThat(aside(directory)).as("after the node has left").isEmpty();
      }
      if (!killed) {
        assertThat(step).isGreaterThan(2);
        return;
      }
    }
    throw new AssertionError("never came to an end");
  }

  @Test
  void a_worker_keeps_no_log_aside_whichever_version_demoted_it() throws IOException {
    NodeIdentity worker =
        DataDirectories.RENEWED.withRole(Role.WORKER).withRaftMember(Optional.empty());
    Path directory = prepared(DataDirectoryCrashTest::becomeManager);
    try (DataDirectory dataDirectory = open(directory, new QuickDisk())) {
      dataDirectory.setRaftAside(Instant.EPOCH);
      dataDirectory.replaceAndDropLog(
          DataDirectories.RENEWED, DataDirectories.NEXT, LockSetting.NONE);
      assertThat(aside(directory)).as("a manager with a new raft id").hasSize(1);
      dataDirectory.replaceAndDropLog(worker, DataDirectories.NEXT, LockSetting.NONE);
      assertThat(aside(directory)).isEmpty();
    }
    Files.createDirectory(directory.resolve("raft.damaged-19700101T000000.000Z"));
    open(directory, new QuickDisk()).close();
    assertThat(aside(directory)).isEmpty();
  }

  @Test
  void only_the_newest_logs_stay_aside() throws IOException {
    Path directory = prepared(_ -> {});
    try (DataDirectory dataDirectory = open(directory, new QuickDisk())) {
      assertThat(dataDirectory.setRaftAside(Instant.EPOCH)).as("there is no log").isEmpty();
      Files.createFile(dataDirectory.raftDirectory().resolve("lock"));
      assertThat(dataDirectory.setRaftAside(Instant.EPOCH)).as("only a lock").isEmpty();
      for (int i = 0; i < 5; i++) {
        becomeManager(dataDirectory);
        assertThat(dataDirectory.setRaftAside(Instant.EPOCH.plusSeconds(i)))
            .contains(directory.resolve("raft.damaged-19700101T00000" + i + ".000Z"));
      }
      assertThat(aside(directory))
          .extracting(path -> path.getFileName().toString())
          .containsExactly(
              "raft.damaged-19700101T000002.000Z",
              "raft.damaged-19700101T000003.000Z",
              "raft.damaged-19700101T000004.000Z");
    }
  }

  private static List<Path> aside(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(path -> path.getFileName().toString().contains("damaged"))
          .sorted()
          .toList();
    }
  }

  @Test
  void a_wipe_that_has_begun_is_ended() throws IOException {
    killEverywhere(DataDirectoryCrashTest::becomeManager, DataDirectory::wipe, MANAGER, NOTHING);
  }

  @Test
  void a_new_directory_is_made_in_the_end() throws IOException {
    for (int step = 0; step < MORE_THAN_ANY_CHANGE_HAS; step++) {
      Path directory = temp.resolve("new" + step);
      try (DataDirectory dataDirectory =
          DataDirectory.open(directory, false, new CrashingDisk(step), "m")) {
        assertThat(Found.in(dataDirectory)).isEqualTo(NOTHING);
        assertThat(step).as("steps of a first start").isGreaterThan(1);
        return;
      } catch (CrashingDisk.Crash _) {
        try (DataDirectory dataDirectory =
            DataDirectory.open(directory, false, new QuickDisk(), "m")) {
          assertThat(Found.in(dataDirectory)).isEqualTo(NOTHING);
        }
      }
    }
    throw new AssertionError("never came to an end");
  }

  /** An older version may join a swarm here, and the agent reads the files before any repair. */
  @Test
  void a_leave_is_not_written_down_where_an_older_version_can_go_on() throws IOException {
    int goesOn = 0;
    for (int step = 0; step < MORE_THAN_ANY_CHANGE_HAS; step++) {
      Path directory = Files.createDirectories(temp.resolve("older" + step));
      Files.createDirectory(directory.resolve("node"));
      Path format = Files.writeString(directory.resolve("format"), "waggle 1\n");
      boolean killed = killed(directory, step, _ -> {});
      boolean ended = new NodeDirectory(directory).hasEnded(Optional.empty());
      if (!killed) {
        assertThat(ended).isTrue();
        assertThat(goesOn).isGreaterThan(2);
        return;
      }
      if (Files.readString(format).equals("waggle 1\n")) {
        goesOn++;
        assertThat(ended).as("killed at step %d", step).isFalse();
      }
    }
    throw new AssertionError("never came to an end");
  }

  private static void becomeManager(DataDirectory dataDirectory) {
    dataDirectory.install(DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE);
    dataDirectory.raftKey();
    try {
      Files.createDirectories(dataDirectory.raftDirectory().resolve("old"));
      Files.writeString(dataDirectory.raftDirectory().resolve("log.1"), "entries");
      Files.writeString(dataDirectory.raftDirectory().resolve("old/log.0"), "entries");
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private void killEverywhere(
      Consumer<DataDirectory> before, Consumer<DataDirectory> change, Found old, Found changed)
      throws IOException {
    for (int step = 0; step < MORE_THAN_ANY_CHANGE_HAS; step++) {
      for (int later = 0; later < MORE_THAN_ANY_CHANGE_HAS; later++) {
        Path directory = prepared(before);
        boolean killed = killed(directory, step, change);
        boolean killedAgain = killed(directory, later, _ -> {});
        try (DataDirectory dataDirectory = open(directory, new QuickDisk())) {
          assertThat(Found.in(dataDirectory))
              .as("killed at step %d, then at step %d of the next start", step, later)
              .isIn(killed ? List.of(old, changed) : List.of(changed));
          change.accept(dataDirectory);
          assertThat(Found.in(dataDirectory)).as("repeated after step %d", step).isEqualTo(changed);
          assertThat(dataDirectory.directory().resolve("node"))
              .as("nothing is left lying about")
              .isDirectoryNotContaining("glob:**.{next,commit,wiping}");
        }
        if (!killed) {
          assertThat(step).as("steps of the change").isGreaterThan(4);
          return;
        }
        if (!killedAgain) {
          break;
        }
      }
    }
    throw new AssertionError("never came to an end");
  }

  private Path prepared(Consumer<DataDirectory> before) {
    directories++;
    Path directory = temp.resolve(Integer.toString(directories));
    try (DataDirectory dataDirectory = open(directory, new QuickDisk())) {
      before.accept(dataDirectory);
    }
    return directory;
  }

  private static boolean killed(Path directory, int step, Consumer<DataDirectory> change) {
    try (DataDirectory dataDirectory = open(directory, new CrashingDisk(step))) {
      change.accept(dataDirectory);
      return false;
    } catch (CrashingDisk.Crash _) {
      return true;
    }
  }

  private static DataDirectory open(Path directory, Disk disk) {
    return DataDirectory.open(directory, false, disk, DataDirectories.MACHINE);
  }

  private static boolean isEmpty(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return true;
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.findAny().isEmpty();
    }
  }
}
