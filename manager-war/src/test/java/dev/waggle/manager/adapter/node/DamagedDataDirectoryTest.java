package dev.waggle.manager.adapter.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.node.MembershipFile;
import dev.waggle.node.NodeDirectory;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeIdentity;
import dev.waggle.protocol.NodeIdentity.DiskIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests starting a node after one of its files was damaged. */
class DamagedDataDirectoryTest {
  private static final int BYTES_OF_EACH = 25;

  @TempDir Path temp;
  private final SplittableRandom random = new SplittableRandom(5);

  private DataDirectory open() {
    return DataDirectory.open(temp, false, new QuickDisk(), DataDirectories.MACHINE);
  }

  private byte[] member() throws IOException {
    try (DataDirectory dataDirectory = open()) {
      dataDirectory.install(
          DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE);
      dataDirectory.save(DataDirectories.JOIN);
      byte[] key = dataDirectory.raftKey();
      Files.writeString(dataDirectory.raftDirectory().resolve("log.1"), "entries");
      return key;
    }
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.list(temp.resolve("node"))) {
      return Stream.concat(Stream.of(temp.resolve("format")), all.sorted()).toList();
    }
  }

  private boolean hasEnded() {
    return new NodeDirectory(temp).hasEnded(Optional.of(DataDirectories.NODE));
  }

  @Test
  void one_damaged_file_changes_nothing() throws IOException {
    byte[] key = member();
    assertThat(files()).hasSize(8);
    for (Path file : files()) {
      byte[] whole = Files.readAllBytes(file);
      for (int i = 0; i < BYTES_OF_EACH; i++) {
        byte[] changed = whole.clone();
        changed[random.nextInt(whole.length)] ^= (byte) (1 << random.nextInt(8));
        requireSame(file, key, f -> write(f, changed));
      }
      requireSame(file, key, f -> write(f, Arrays.copyOf(whole, whole.length / 2)));
      requireSame(file, key, f -> write(f, new byte[0]));
      requireSame(file, key, f -> write(f, new byte[whole.length]));
      requireSame(file, key, DamagedDataDirectoryTest::delete);
    }
  }

  private void requireSame(Path file, byte[] key, Consumer<Path> damage) throws IOException {
    byte[] whole = Files.readAllBytes(file);
    damage.accept(file);
    assertThat(hasEnded()).as("the agent, which may be first, sees a leave in %s", file).isFalse();
    try (DataDirectory dataDirectory = open()) {
      assertThat(dataDirectory.identityLoss()).as("without %s", file).isEmpty();
      assertThat(dataDirectory.identity().map(i -> i.withDiskIdentity(DiskIdentity.NONE)))
          .contains(DataDirectories.IDENTITY);
      assertThat(dataDirectory.credentials()).contains(DataDirectories.CREDENTIALS);
      assertThat(dataDirectory.pendingJoin()).contains(DataDirectories.JOIN);
      assertThat(dataDirectory.raftKey()).isEqualTo(key);
    }
    assertThat(hasEnded()).isFalse();
    if (!file.endsWith(MembershipFile.NAME)) {
      assertThat(file).as("is mended").hasBinaryContent(whole);
    }
  }

  @Test
  void who_has_lost_all_is_nobody_but_has_not_left_until_told_to() throws IOException {
    member();
    for (Path file : files()) {
      write(file, file.endsWith("format") ? Files.readAllBytes(file) : new byte[10]);
    }
    requireLost("node.json is damaged");
    for (Path file : files().subList(1, 8)) {
      Files.delete(file);
    }
    requireLost("are missing");
    try (DataDirectory dataDirectory = open()) {
      dataDirectory.wipe();
      assertThat(dataDirectory.identityLoss()).isEmpty();
      assertThat(hasEnded()).isTrue();
      dataDirectory.install(
          DataDirectories.IDENTITY, DataDirectories.CREDENTIALS, LockSetting.NONE);
      assertThat(hasEnded()).isFalse();
    }
  }

  private void requireLost(String why) {
    try (DataDirectory dataDirectory = open()) {
      assertThat(dataDirectory.identityLoss())
          .get()
          .asString()
          .contains(why, "docker swarm leave --force");
      assertThat(dataDirectory.identity()).isEmpty();
      assertThatThrownBy(() -> dataDirectory.save(DataDirectories.IDENTITY))
          .isInstanceOf(UncheckedIOException.class);
      assertThat(hasEnded()).isFalse();
    }
  }

  @Test
  void a_directory_of_the_first_form_opens_whole_and_gets_the_new_one() throws IOException {
    writeFirstForm();
    NodeIdentity kept;
    try (DataDirectory dataDirectory = open()) {
      kept = dataDirectory.identity().orElseThrow();
      assertThat(kept.withDiskIdentity(DiskIdentity.NONE)).isEqualTo(DataDirectories.IDENTITY);
      assertThat(dataDirectory.credentials()).contains(DataDirectories.CREDENTIALS);
      assertThat(dataDirectory.raftKey()).isEqualTo(new byte[32]);
      assertThat(temp.resolve("format")).hasContent("waggle 2");
      assertThat(hasEnded()).isFalse();
    }
    write(temp.resolve("node/node.json"), new byte[3]);
    try (DataDirectory dataDirectory = open()) {
      assertThat(dataDirectory.identity()).contains(kept);
    }
  }

  @Test
  void what_an_older_version_changed_after_an_interrupted_upgrade_counts() throws IOException {
    NodeIdentity next = memberOfTheFirstFormAfterAnInterruptedUpgrade();
    try (DataDirectory dataDirectory = open()) {
      assertThat(dataDirectory.identity()).contains(next);
      assertThat(dataDirectory.raftKey()).isEqualTo(new byte[32]);
    }
    try (DataDirectory dataDirectory = open()) {
      assertThat(dataDirectory.identity()).contains(next);
    }
  }

  @Test
  void what_an_interrupted_upgrade_left_does_not_stand_in_for_a_damaged_file() throws IOException {
    memberOfTheFirstFormAfterAnInterruptedUpgrade();
    write(temp.resolve("node/node.json"), new byte[3]);
    requireLost("node.json is damaged");
    requireLost("node.json is damaged");
  }

  private NodeIdentity memberOfTheFirstFormAfterAnInterruptedUpgrade() throws IOException {
    member();
    write(temp.resolve("format"), "waggle 1\n".getBytes(StandardCharsets.UTF_8));
    DiskIdentity here =
        EngineJson.log().fromJson(read("node.json"), NodeIdentity.class).diskIdentity();
    NodeIdentity next = DataDirectories.RENEWED.withDiskIdentity(here);
    write(temp.resolve("node/node.json"), EngineJson.log().toJsonBytes(next));
    write(temp.resolve("node/raft.key"), new byte[32]);
    return next;
  }

  @Test
  void a_change_that_the_first_form_had_begun_is_ended() throws IOException {
    writeFirstForm();
    NodeIdentity next = EngineJson.log().fromJson(read("node.json"), NodeIdentity.class);
    next = next.withStage(NodeIdentity.Stage.LEAVING);
    write(temp.resolve("node/.node.json.next"), EngineJson.log().toJsonBytes(next));
    write(
        temp.resolve("node/.commit"),
        "delete raft.key\nput node.json".getBytes(StandardCharsets.UTF_8));
    try (DataDirectory dataDirectory = open()) {
      assertThat(dataDirectory.identity()).contains(next);
      assertThat(dataDirectory.raftKey()).isNotEqualTo(new byte[32]);
      assertThat(temp.resolve("node")).isDirectoryNotContaining("glob:**/.*");
    }
  }

  @Test
  void nothing_at_all_is_what_a_leave_of_the_first_form_has_left() throws IOException {
    write(temp.resolve("format"), "waggle 1\n".getBytes(StandardCharsets.UTF_8));
    Files.createDirectory(temp.resolve("node"));
    try (DataDirectory dataDirectory = open()) {
      assertThat(dataDirectory.identityLoss()).isEmpty();
      assertThat(hasEnded()).isTrue();
    }
  }

  private void writeFirstForm() throws IOException {
    member();
    Files.delete(temp.resolve("raft/log.1"));
    Files.delete(temp.resolve("node").resolve(MembershipFile.NAME));
    write(temp.resolve("node/raft.key"), new byte[32]);
    write(temp.resolve("format"), "waggle 1\n".getBytes(StandardCharsets.UTF_8));
  }

  private byte[] read(String name) throws IOException {
    return Files.readAllBytes(temp.resolve("node").resolve(name));
  }

  private static void write(Path file, byte[] bytes) {
    try {
      Files.write(file, bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void delete(Path file) {
    try {
      Files.delete(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
