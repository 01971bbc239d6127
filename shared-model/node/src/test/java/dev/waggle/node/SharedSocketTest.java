package dev.waggle.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedSocketTest {

  @Test
  void the_engines_socket_is_meant_by_whatever_name_and_only_while_there_is_one_for_containers(
      @TempDir Path dir) throws IOException {
    Path run = Files.createDirectory(dir.resolve("run"));
    Files.createSymbolicLink(dir.resolve("var"), run);
    SharedSocket socket = new SharedSocket(dir, run.resolve("docker.sock"));
    assertThat(socket.isSocketPath(run + "/docker.sock")).isFalse();

    Files.createDirectory(socket.directory());
    assertThat(socket.isSocketPath(run + "/docker.sock")).isTrue();
    assertThat(socket.isSocketPath(dir + "/var/docker.sock")).as("by a link").isTrue();
    assertThat(socket.isSocketPath(dir + "/waggle.sock")).as("the node's own").isTrue();
    assertThat(socket.isSocketPath(dir + "/api/sock")).as("from an inspect").isTrue();
    assertThat(socket.isSocketPath("/run/waggle/sock")).as("from a container's link").isTrue();
    assertThat(socket.isSocketPath(run + "/containerd.sock")).isFalse();
    assertThat(socket.isSocketPath(run.toString())).isFalse();
    assertThat(socket.isSocketPath("docker.sock")).as("a volume").isFalse();
    assertThat(socket.isSocketPath("")).isFalse();
  }
}
