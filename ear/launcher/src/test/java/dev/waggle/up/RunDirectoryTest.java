package dev.waggle.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunDirectoryTest {
  @TempDir Path data;

  private Path own;

  @BeforeEach
  void made() throws IOException {
    own = Files.createDirectories(data.resolve("tmp/now"));
  }

  @Test
  void what_a_killed_node_left_is_removed_whatever_process_id_it_had() throws IOException {
    Path hosts = Files.createFile(own.resolve("hosts"));
    Path server = Files.createDirectories(data.resolve("tmp/1/server"));
    Files.writeString(server.resolve("domain.xml"), "<domain/>");
    Path same = Files.createDirectories(data.resolve("tmp/" + ProcessHandle.current().pid()));
    Path unpacked = Files.createDirectories(data.resolve("tmp/applications/manager"));

    RunDirectory.acquire(data, own).close();

    assertThat(hosts).exists();
    assertThat(unpacked).exists();
    assertThat(server.getParent()).doesNotExist();
    assertThat(same).doesNotExist();
  }

  @Test
  void what_a_living_node_uses_is_left_alone() throws IOException {
    Path second = data.resolve("tmp/second");
    try (RunDirectory living = RunDirectory.acquire(data, own)) {
      Files.createDirectories(second);
      assertThat(living).isNotNull();
      assertThatThrownBy(() -> RunDirectory.acquire(data, second))
          .isInstanceOf(CannotStart.class)
          .hasMessageContaining("process " + ProcessHandle.current().pid());
      assertThat(own).exists();
    }
    RunDirectory.acquire(data, second).close();
    assertThat(own).doesNotExist();
  }

  /** This node's lock does not cover the other directory, from which another node may run. */
  @Test
  void a_link_in_place_of_the_applications_is_removed() throws IOException {
    Path shared = Files.createDirectories(data.resolve("elsewhere/manager"));
    Path link = Files.createSymbolicLink(data.resolve("tmp/applications"), shared.getParent());

    RunDirectory.acquire(data, own).close();

    assertThat(link).doesNotExist();
    assertThat(shared).exists();
  }

  @Test
  void a_garbage_collection_lets_no_second_node_in() throws IOException {
    RunDirectory.acquire(data, own).holdUntilExit();
    Path second = Files.createDirectories(data.resolve("tmp/second"));

    System.gc();

    assertThatThrownBy(() -> RunDirectory.acquire(data, second)).isInstanceOf(CannotStart.class);
    assertThat(own).exists();
  }

  @Test
  void a_node_that_holds_only_its_own_lock_is_left_alone_as_well() throws IOException {
    Path server = Files.createDirectories(data.resolve("tmp/17/server"));
    try (FileChannel home =
            FileChannel.open(
                data.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = home.lock()) {
      assertThat(lock.isValid()).isTrue();
      assertThatThrownBy(() -> RunDirectory.acquire(data, own)).isInstanceOf(CannotStart.class);
    }
    assertThat(server).exists();
    RunDirectory.acquire(data, own).close();
  }
}
