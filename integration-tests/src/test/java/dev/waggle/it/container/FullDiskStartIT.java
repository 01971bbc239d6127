package dev.waggle.it.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.testing.FreePorts;
import dev.waggle.testing.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/waggle node} on a disk that something else keeps full. */
class FullDiskStartIT {
  private static final Pattern IN_MEMORY = Pattern.compile("/dev/shm/waggle-run-[\\w.-]+");
  private final int port = FreePorts.inARow(2);
  @TempDir Path dir;
  private SmallDisk disk;
  private Process node;
  private UnixHttp api;

  @BeforeEach
  void mount() throws IOException {
    disk = SmallDisk.mount(dir.resolve("m"), 200 << 10);
    api = new UnixHttp(data().resolve("waggle.sock"));
  }

  @AfterEach
  void unmount() throws InterruptedException {
    if (node != null) {
      stop();
    }
    if (disk != null) {
      disk.close();
    }
  }

  @Test
  void a_manager_starts_again_and_again_and_accepts_writes() throws Exception {
    start();
    assertThat(
            api.post(
                    "/swarm/init",
                    "{\"ListenAddr\":\"0.0.0.0:2377\",\"AdvertiseAddr\":\"127.0.0.1\"}")
                .status())
        .isEqualTo(200);
    assertWorks("with-room");
    await().until(() -> data().resolve("raft/entries.reserve").toFile().length() > 16 << 20);
    disk.keepFull();
    stop();

    // As after an upgrade.
    Trees.delete(data().resolve("tmp/applications/agent"));
    start();
    assertWorks("upgraded");
    assertThat(api.post("/waggle/v1/settings", "{\"Rebalance\":true}").status()).isEqualTo(200);
    await().during(Duration.ofSeconds(3)).until(() -> !said().contains("autolock"));
    Path killed = runDirectory();
    node.destroyForcibly().waitFor();

    disk.useUpInodes(20_000);
    start();
    assertWorks("without-inodes");
    assertThat(killed).doesNotExist();
    stop();
    assertThat(runDirectory()).doesNotExist();
  }

  private Path data() {
    return disk.path().resolve("d");
  }

  private String said() throws IOException {
    return Files.readString(dir.resolve("console"));
  }

  private Path runDirectory() throws IOException {
    return Path.of(IN_MEMORY.matcher(said()).results().findFirst().orElseThrow().group());
  }

  private void start() throws IOException {
    node =
        NodeProcess.builder(
                "node", "--data-dir=" + data(), "--runtime=process", "--listen=127.0.0.1:" + port)
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("console").toFile())
            .start();
    await()
        .atMost(Duration.ofMinutes(4))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> !node.isAlive() || api.get("/_ping").status() == 200);
    assertThat(node.isAlive()).as(said()).isTrue();
  }

  private void stop() throws InterruptedException {
    node.destroy();
    node.waitFor();
  }

  private void assertWorks(String config) throws IOException {
    String spec = "{\"Name\":\"" + config + "\",\"Data\":\"eA==\"}";
    await()
        .untilAsserted(
            () -> assertThat(api.post("/configs/create", spec).status()).as(said()).isIn(201, 409));
    assertThat(Files.readAllLines(Path.of("/proc/" + node.pid() + "/maps")))
        .as("needrestart restarts a process that maps a deleted library")
        .anyMatch(line -> line.contains("tmp/applications/native/libnetty"))
        .noneMatch(line -> line.contains(" r-xp ") && line.endsWith("(deleted)"));
  }
}
