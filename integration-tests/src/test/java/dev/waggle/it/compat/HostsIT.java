package dev.waggle.it.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the file isolation of test hosts. Without it, no bind mount could fail in a test. */
class HostsIT {
  private static final Hosts HOSTS = Swarms.hosts("dirs", "10.39.0");
  private static final int WRITTEN_SECTORS = 6;

  @BeforeAll
  static void up() throws IOException {
    Hosts.assumePossible();
    HOSTS.up(2);
  }

  @AfterAll
  static void down() {
    HOSTS.down();
  }

  @Test
  void a_file_in_srv_is_on_one_host_and_outlasts_its_power_cut() throws IOException {
    Path file = Hosts.SRV.resolve("rows");
    Files.writeString(HOSTS.srv(1).resolve("rows"), "mine");

    assertSees(1, file, "mine");
    assertThat(run(2, "test -e " + file).exitCode()).isEqualTo(1);
    assertThat(readBind(2, file).errors()).contains("bind source path does not exist");
    assertThat(file).doesNotExist();

    HOSTS.powerOff(1);
    HOSTS.powerOn(1);
    assertSees(1, file, "mine");
  }

  @Test
  void other_paths_are_shared(@TempDir Path shared) throws IOException {
    Path file = Files.writeString(shared.resolve("rows"), "ours");

    assertSees(1, file, "ours");
    assertSees(2, file, "ours");
  }

  @Test
  void a_running_host_sees_its_new_disk_and_has_it_again_after_a_blackout() {
    Path disk = HOSTS.directory(2).resolve("mounted");
    Path file = disk.resolve("rows");
    HOSTS.addDisk(2, disk);
    run(2, "printf synced >%s && sync -f %s".formatted(file, file)).required();
    assertThat(file).hasContent("synced");
    assertSees(2, file, "synced");

    HOSTS.blackout();
    assertSees(2, file, "synced");
  }

  @Test
  void a_disk_gets_no_write_from_before_a_blackout_after_it() throws IOException {
    Path disk = HOSTS.directory(1).resolve("mounted");
    HOSTS.addDisk(1, disk);
    run(1, "cd %s && printf synced >rows".formatted(disk)).required();
    Path device = Path.of(Files.getFileStore(disk).name());
    // An open file keeps the old mount, as another mount namespace does.
    try (FileChannel held = FileChannel.open(disk.resolve("rows"))) {
      held.force(true);
      HOSTS.blackout();
      long before = writesOf(device);
      Command.of("sync", device.toString()).run().required();
      assertThat(writesOf(device)).isEqualTo(before);
    }
  }

  private static long writesOf(Path device) throws IOException {
    Path stat = Path.of("/sys/block").resolve(device.getFileName()).resolve("stat");
    return Long.parseLong(Files.readString(stat).strip().split(" +")[WRITTEN_SECTORS]);
  }

  /** Asserts that both a process on the host and a bind mount see the content. */
  private static void assertSees(int host, Path file, String content) {
    assertThat(run(host, "cat " + file).required()).isEqualTo(content);
    assertThat(readBind(host, file).required()).isEqualTo(content);
  }

  private static Command.Answer readBind(int host, Path source) {
    return run(
        host,
        "docker -H unix://%s run --rm --network none --mount type=bind,src=%s,dst=/f busybox cat /f"
            .formatted(HOSTS.engineSocket(host), source));
  }

  private static Command.Answer run(int host, String script) {
    return new Command(HOSTS.on(host, List.of("sh", "-c", script)), HOSTS.environment()).run();
  }
}
