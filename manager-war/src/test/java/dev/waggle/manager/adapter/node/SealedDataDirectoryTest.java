package dev.waggle.manager.adapter.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.node.disk.Disk;
import dev.waggle.manager.core.membership.cluster.LocalSwarm;
import dev.waggle.manager.core.membership.cluster.UnlockKeys;
import dev.waggle.node.NodeDirectory;
import dev.waggle.protocol.LockSetting;
import dev.waggle.protocol.NodeCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a manager with autolock leaves no plaintext keys, whenever it is killed. */
class SealedDataDirectoryTest {
  private static final NodeCredentials OWN = new NodeCredentials("cert", "a private key", "root");
  private static final byte[] FIRST = "1".repeat(32).getBytes(UTF_8);
  private static final byte[] SECOND = "2".repeat(32).getBytes(UTF_8);
  private static final LockSetting OFF = new LockSetting(Optional.empty(), 1, 9);

  @TempDir private Path temp;
  private byte[] ofLog;
  private byte[] ofAside;
  private Path aside;

  private static LockSetting on(byte[] key) {
    return new LockSetting(Optional.of(UnlockKeys.text(key)), 1, 5);
  }

  private static DataDirectory open(Path data, Disk disk) {
    return DataDirectory.open(data, false, disk, DataDirectories.MACHINE);
  }

  private void manager(Path data, LockSetting setting) throws IOException {
    try (DataDirectory dataDirectory = open(data, new Disk())) {
      dataDirectory.install(DataDirectories.IDENTITY, OWN, setting);
      ofAside = dataDirectory.raftKey();
      Files.writeString(dataDirectory.raftDirectory().resolve("entries"), "damaged");
      aside = dataDirectory.setRaftAside(Instant.EPOCH).orElseThrow();
      ofLog = dataDirectory.raftKey();
    }
  }

  private long keysInFiles(Path data) throws IOException {
    StringBuilder all = new StringBuilder();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        all.append(Files.readString(file, ISO_8859_1));
      }
    }
    return Stream.of(OWN.key().getBytes(UTF_8), ofLog, ofAside)
        .map(key -> Arrays.copyOf(key, 12))
        .filter(key ->
            all.indexOf(new String(key, ISO_8859_1)) >= 0
                || all.indexOf(Base64.getEncoder().encodeToString(key)) >= 0)
        .count();
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "rotate", "off"})
  void killed_at_any_step_all_keys_are_sealed_or_all_are_open_and_none_is_lost(String change)
      throws IOException {
    boolean killed = true;
    for (int steps = 0; killed; steps++) {
      Path data = temp.resolve("d" + steps);
      manager(data, change.equals("on") ? OFF : on(FIRST));
      try (DataDirectory dataDirectory = open(data, new CrashingDisk(steps))) {
        dataDirectory.unlock(FIRST);
        dataDirectory.applyLockSetting(change.equals("off") ? OFF : on(SECOND));
        killed = false;
        assertThat(keysInFiles(data)).isEqualTo(change.equals("off") ? 3 : 0);
      } catch (CrashingDisk.Crash _) {
        // The next start recovers.
      }
      try (DataDirectory dataDirectory = open(data, new Disk())) {
        assertThat(keysInFiles(data)).isEqualTo(dataDirectory.isLocked() ? 0 : 3);
        assertThat(
                !dataDirectory.isLocked()
                    || dataDirectory.unlock(SECOND)
                    || (killed && dataDirectory.unlock(FIRST)))
            .isTrue();
        assertThat(dataDirectory.credentials()).contains(OWN);
        assertThat(dataDirectory.raftKey()).startsWith(ofLog);
        dataDirectory.applyLockSetting(OFF);
        assertThat(aside.resolve("raft.key")).hasBinaryContent(ofAside);
      }
    }
  }

  @Test
  void killed_at_any_step_of_a_rotation_the_old_key_works_until_the_new_one_is_fetched()
      throws IOException {
    LockSetting unfetched =
        new LockSetting(on(SECOND).key(), 1, 4, List.of(UnlockKeys.text(FIRST)));
    boolean killed = true;
    for (int steps = 0; killed; steps++) {
      Path data = temp.resolve("d" + steps);
      manager(data, on(FIRST));
      try (DataDirectory dataDirectory = open(data, new CrashingDisk(steps))) {
        dataDirectory.unlock(FIRST);
        dataDirectory.applyLockSetting(unfetched);
        dataDirectory.replace(DataDirectories.IDENTITY, OWN);
        killed = false;
      } catch (CrashingDisk.Crash _) {
        // The next start recovers.
      }

      try (DataDirectory dataDirectory = open(data, new Disk())) {
        assertThat(keysInFiles(data)).isZero();
        assertThat(dataDirectory.unlock(FIRST)).isTrue();
        assertThat(dataDirectory.raftKey()).startsWith(ofLog);
        if (!killed) {
          assertThat(dataDirectory.lockSetting()).isEqualTo(unfetched);
          assertThat(dataDirectory.unlock(SECOND)).isTrue();
          dataDirectory.applyLockSetting(on(SECOND));
          assertThat(dataDirectory.unlock(FIRST)).isFalse();
        }
      }
    }
  }

  @Test
  void the_agent_has_the_credentials_only_while_the_manager_is_unlocked() throws IOException {
    Path data = temp.resolve("d");
    manager(data, on(FIRST));
    NodeDirectory agent = new NodeDirectory(Files.createSymbolicLink(temp.resolve("link"), data));
    try (DataDirectory dataDirectory = open(data, new Disk())) {
      String stamp = agent.stamp();
      assertThat(List.of(SECOND, new byte[0], new byte[5])).noneMatch(dataDirectory::unlock);
      assertThat(agent.credentials()).isEmpty();
      assertThat(agent.hasEnded(Optional.of(DataDirectories.NODE))).isFalse();
      assertThatThrownBy(dataDirectory::raftKey).hasMessage(LocalSwarm.IS_LOCKED);

      dataDirectory.unlock(FIRST);
      assertThat(agent.stamp()).isNotEqualTo(stamp);
      assertThat(agent.credentials()).contains(OWN);
      dataDirectory.replace(DataDirectories.IDENTITY, DataDirectories.NEXT);
      assertThat(agent.credentials()).contains(DataDirectories.NEXT);
      assertThat(data.resolve("node/key.pem")).doesNotExist();
    }
    assertThat(agent.credentials()).isEmpty();
  }

  @Test
  void a_demoted_manager_needs_no_key_and_opens_no_old_log() throws IOException {
    manager(temp, on(FIRST));
    try (DataDirectory dataDirectory = open(temp, new Disk())) {
      dataDirectory.unlock(FIRST);
      dataDirectory.replaceAndDropLog(
          DataDirectories.RENEWED, DataDirectories.NEXT, LockSetting.NONE);
    }
    try (DataDirectory dataDirectory = open(temp, new Disk())) {
      assertThat(dataDirectory.credentials()).contains(DataDirectories.NEXT);
      assertThat(keysInFiles(temp)).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"membership.json", "keys.sealed", "lock.version"})
  void a_damaged_file_is_mended_without_the_key(String name) throws IOException {
    manager(temp, on(FIRST));
    Files.writeString(temp.resolve("node").resolve(name), "x");
    try (DataDirectory dataDirectory = open(temp, new Disk())) {
      assertThat(dataDirectory.unlock(FIRST)).isTrue();
      assertThat(dataDirectory.lockSetting()).isEqualTo(on(FIRST));
      assertThat(dataDirectory.raftKey()).isEqualTo(ofLog);
    }
  }
}
