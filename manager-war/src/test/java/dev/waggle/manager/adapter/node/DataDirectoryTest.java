package dev.waggle.manager.adapter.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.node.NodeDirectory;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeIdentity.DiskIdentity;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
  @TempDir Path temp;

  @Test
  void only_the_owner_sees_anything() throws IOException {
    Path directory = temp.resolve("a/b");
    try (DataDirectory dataDirectory = open(directory)) {
      dataDirectory.save(DataDirectories.JOIN);
      dataDirectory.install(
          DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE);
      dataDirectory.raftKey();
      dataDirectory.save(DataDirectories.JOIN);
      try (Stream<Path> all = Files.walk(directory)) {
        List<Path> found = all.toList();
        assertThat(found)
            .extracting(path -> directory.relativize(path).toString())
            .contains("lock", "format", "node/key.pem", "node/raft.key", "node/join.json", "raft");
        assertThat(found)
            .allSatisfy(path ->
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(path)))
                    .as(path.toString())
                    .isEqualTo(Files.isDirectory(path) ? "rwx------" : "rw-------"));
      }
    }
  }

  @Test
  void a_directory_open_to_others_is_closed() throws IOException {
    Path directory = Files.createDirectory(temp.resolve("open"));
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    open(directory).close();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(directory)))
        .isEqualTo("rwx------");
  }

  @Test
  void what_was_kept_is_there_after_a_restart() {
    byte[] key;
    try (DataDirectory dataDirectory = open(temp.resolve("d"))) {
      dataDirectory.install(
          DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE);
      key = dataDirectory.raftKey();
      assertThat(key).hasSize(32).isEqualTo(dataDirectory.raftKey());
    }
    try (DataDirectory dataDirectory = open(temp.resolve("d"))) {
      assertThat(dataDirectory.identity().orElseThrow().withDiskIdentity(DiskIdentity.NONE))
          .isEqualTo(DataDirectories.IDENTITY);
      assertThat(dataDirectory.credentials()).contains(DataDirectories.CREDENTIALS);
      assertThat(dataDirectory.raftKey()).isEqualTo(key);
    }
  }

  @Test
  void a_second_holder_in_this_process_is_refused_and_does_not_loosen_the_lock() throws Exception {
    Path directory = temp.resolve("d");
    try (DataDirectory dataDirectory = open(directory)) {
      assertThat(dataDirectory.directory()).isEqualTo(directory);
      assertThatThrownBy(() -> open(directory))
          .isInstanceOf(DataDirectoryRefused.class)
          .hasMessage(
              "data directory "
                  + directory
                  + " is in use by process "
                  + ProcessHandle.current().pid());
      assertThat(holderIn(directory).readLine())
          .isEqualTo(
              "data directory "
                  + directory
                  + " is in use by process "
                  + ProcessHandle.current().pid());
    }
    open(directory).close();
  }

  @Test
  void a_directory_held_by_another_process_is_refused_until_that_one_is_killed() throws Exception {
    Path directory = temp.resolve("d");
    Process holder = start(directory);
    try (BufferedReader out = reader(holder)) {
      assertThat(out.readLine()).isEqualTo("holds " + directory);
      assertThatThrownBy(() -> open(directory))
          .isInstanceOf(DataDirectoryRefused.class)
          .hasMessage("data directory " + directory + " is in use by process " + holder.pid());
    } finally {
      holder.destroyForcibly();
    }
    assertThat(holder.waitFor(60, TimeUnit.SECONDS)).isTrue();
    open(directory).close();
  }

  @Test
  void a_directory_that_holds_other_things_is_refused() throws IOException {
    Files.writeString(temp.resolve("thesis.tex"), "x");
    assertThatThrownBy(() -> open(temp))
        .isInstanceOf(DataDirectoryRefused.class)
        .hasMessage(
            "data directory "
                + temp
                + " is not empty and does not belong to a Waggle node (it contains thesis.tex): choose another one");
    assertThat(temp).isDirectoryNotContaining("glob:**lock");
  }

  @Test
  void what_the_launcher_made_does_not_matter() throws IOException {
    Files.createDirectory(temp.resolve("log"));
    Files.createDirectory(temp.resolve("tmp"));
    open(temp).close();
    Files.writeString(temp.resolve("notes.txt"), "x");
    open(temp).close();
  }

  @Test
  void a_format_that_is_not_known_is_refused() throws IOException {
    open(temp).close();
    Files.delete(temp.resolve("node/membership.json"));
    Files.writeString(temp.resolve("format"), "waggle 3\n");
    assertThatThrownBy(() -> open(temp))
        .hasMessage(
            "data directory "
                + temp
                + " was written by a newer version (format 3; this version reads up to 2): start that version");
    Files.writeString(temp.resolve("format"), "PG_VERSION 15\n");
    assertThatThrownBy(() -> open(temp)).hasMessageContaining("does not belong to a Waggle node");
  }

  @Test
  void a_file_in_the_place_of_the_directory_is_refused_with_one_line() throws IOException {
    Path file = Files.writeString(temp.resolve("file"), "x");
    assertThatThrownBy(() -> open(file))
        .isInstanceOf(DataDirectoryRefused.class)
        .hasMessage("cannot use data directory " + file + ": not a directory");
    assertThatThrownBy(() -> open(file.resolve("below")))
        .isInstanceOf(DataDirectoryRefused.class)
        .hasMessageStartingWith("cannot use data directory " + file.resolve("below") + ": ");
  }

  @Test
  void a_directory_that_cannot_be_written_is_refused_with_one_line() {
    Path nowhere = Path.of("/proc/waggle");
    assertThatThrownBy(() -> open(nowhere))
        .isInstanceOf(DataDirectoryRefused.class)
        .hasMessageStartingWith("cannot use data directory /proc/waggle: ");
  }

  @Test
  void a_path_too_long_for_its_socket_is_refused() {
    int room = DataDirectoryCheck.MAX_SOCKET_PATH - "/waggle.sock".length();
    Path longest = Path.of("/" + "a".repeat(room - 1));
    DataDirectoryCheck.requireShortPath(longest.resolve("waggle.sock"));
    Path tooLong = Path.of("/" + "a".repeat(room - 3) + "\u00e9\u00e9");
    assertThatThrownBy(() -> open(tooLong))
        .isInstanceOf(DataDirectoryRefused.class)
        .hasMessageContaining("is 102 bytes long, but the limit is 100");
  }

  @Test
  void a_copy_is_refused_unless_it_was_moved_on_purpose() throws IOException {
    Path original = temp.resolve("original");
    try (DataDirectory dataDirectory = open(original)) {
      dataDirectory.install(
          DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE);
    }
    Path copy = temp.resolve("copy");
    copyTree(original, copy);
    assertThatThrownBy(() -> open(copy))
        .isInstanceOf(DataDirectoryRefused.class)
        .hasMessageContaining("was copied or moved")
        .hasMessageContaining("start with --moved");
    DataDirectory.open(copy, true, new Disk(), DataDirectories.MACHINE).close();
    open(copy).close();
    open(original).close();
  }

  @Test
  void the_same_directory_on_another_machine_is_refused() {
    Path directory = temp.resolve("d");
    try (DataDirectory dataDirectory = open(directory)) {
      dataDirectory.install(
          DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE);
    }
    assertThatThrownBy(() -> DataDirectory.open(directory, false, new Disk(), "another"))
        .hasMessageContaining("was copied or moved");
  }

  @Test
  void a_disk_may_have_another_device_number_after_a_reboot() throws IOException {
    try (DataDirectory dataDirectory = open(temp)) {
      dataDirectory.install(
          DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE);
    }
    DiskIdentity here = DiskIdentities.of(temp, DataDirectories.MACHINE);
    DiskIdentity before = new DiskIdentity(here.machine(), here.device() + 1, here.inode());
    FileSet files = new FileSet(temp.resolve(NodeDirectory.NAME), DataDirectory.FILES, new Disk());
    files.open(false);
    byte[] identity =
        EngineJson.log().toJsonBytes(DataDirectories.IDENTITY.withDiskIdentity(before));
    files.change(Map.of(NodeDirectory.IDENTITY, Optional.of(identity)));
    try (DataDirectory dataDirectory = open(temp)) {
      assertThat(dataDirectory.identity())
          .contains(DataDirectories.IDENTITY.withDiskIdentity(here));
    }
  }

  @Test
  void a_directory_of_no_member_may_be_copied() throws IOException {
    open(temp.resolve("original")).close();
    copyTree(temp.resolve("original"), temp.resolve("copy"));
    open(temp.resolve("copy")).close();
  }

  @Test
  void a_lost_key_comes_back_and_where_there_is_none_a_log_gets_no_other() throws IOException {
    byte[] key;
    try (DataDirectory dataDirectory = open(temp)) {
      key = dataDirectory.raftKey();
      Files.writeString(dataDirectory.raftDirectory().resolve("log.1"), "entries");
    }
    Files.delete(temp.resolve("node/raft.key"));
    try (DataDirectory dataDirectory = open(temp)) {
      assertThat(dataDirectory.raftKey()).isEqualTo(key);
      dataDirectory.wipe();
      Files.writeString(dataDirectory.raftDirectory().resolve("log.1"), "entries");
      assertThatThrownBy(dataDirectory::raftKey)
          .isInstanceOf(DataDirectoryRefused.class)
          .hasMessageContaining("cannot be read without it");
    }
  }

  @Test
  void a_wipe_leaves_lock_socket_and_what_is_not_the_managers() throws IOException {
    try (DataDirectory dataDirectory = open(temp)) {
      dataDirectory.install(
          DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE);
      dataDirectory.raftKey();
      Files.writeString(dataDirectory.socket(), "");
      Files.createDirectory(temp.resolve("agent"));
      Path outside = Files.createDirectory(temp.resolve("outside"));
      Files.writeString(outside.resolve("kept"), "x");
      Files.createSymbolicLink(dataDirectory.raftDirectory().resolve("link"), outside);
      dataDirectory.wipe();
      try (Stream<Path> left = Files.list(temp)) {
        assertThat(left)
            .extracting(path -> path.getFileName().toString())
            .containsExactlyInAnyOrder(
                "lock", "format", "node", "raft", "agent", "outside", "waggle.sock");
      }
      try (Stream<Path> left = Files.list(temp.resolve("node"))) {
        assertThat(left).as("it says that the node has left").hasSize(1);
      }
      assertThat(temp.resolve("raft")).isEmptyDirectory();
      assertThat(outside.resolve("kept")).as("links are not followed").exists();
      assertThatThrownBy(() -> open(temp)).hasMessageContaining("is in use by process");
    }
  }

  private static DataDirectory open(Path directory) {
    return DataDirectory.open(directory, false, new Disk(), DataDirectories.MACHINE);
  }

  private static BufferedReader holderIn(Path directory) throws IOException {
    return reader(start(directory));
  }

  private static BufferedReader reader(Process process) {
    return new BufferedReader(
        new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
  }

  private static Process start(Path directory) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            DataDirectoryHolder.class.getName(),
            directory.toString())
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }

  private static void copyTree(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path path : all.toList()) {
        Files.copy(path, to.resolve(from.relativize(path).toString()));
      }
    }
  }
}
