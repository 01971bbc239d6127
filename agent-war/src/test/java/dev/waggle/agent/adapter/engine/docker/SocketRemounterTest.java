package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.engine.docker.api.EngineQueries;
import dev.waggle.agent.adapter.engine.host.Proc;
import dev.waggle.node.SharedSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the check of a container that has no spare directory to mount the socket in. */
class SocketRemounterTest {
  private static final String OWN = "1 0 8:1 /docker/containers/c1/hostname /etc/hostname rw\n";
  private static final String SOCKET = "2 0 8:1 /data/api/sock%s /run/docker.sock ro\n";
  private static final String EARLIER = "2025-01-01T00:00:00Z";
  private static final String LATER = "2025-01-03T00:00:00Z";

  private final AnsweringEngine engine = new AnsweringEngine();
  private SharedSocket socket;

  @BeforeEach
  void make_a_socket(@TempDir Path data) throws IOException {
    socket = new SharedSocket(data, data.resolve("engine.sock"));
    Files.createDirectory(socket.directory());
    Files.setLastModifiedTime(
        Files.createFile(socket.file()), FileTime.from(Instant.parse("2025-01-02T00:00:00Z")));
    engine.answers("GET /containers/json", 200, "[{\"Id\":\"c1\"}]");
  }

  private boolean isLost(String started, int status, String mountinfo) {
    engine.answers(
        "GET /containers/c1/json",
        status,
        """
        {"Id":"c1","State":{"Pid":7,"StartedAt":"%s"},
        "Mounts":[{"Source":"%s","Destination":"/run/docker.sock"}]}\
        """
            .formatted(started, socket.file()));
    Proc proc =
        new Proc() {
          @Override
          public Optional<String> read(long pid, String file) {
            return Optional.of(mountinfo);
          }

          @Override
          public List<String> threads(long pid) {
            return List.of();
          }
        };
    SocketRemounter remounter = new SocketRemounter(socket, new EngineQueries(engine), proc);
    remounter.checkAll();
    assertThat(remounter.lostSocket("c1")).as("after one try").isFalse();
    remounter.checkAll();
    remounter.checkAll();
    return remounter.lostSocket("c1");
  }

  @Test
  void the_kernel_says_whether_a_container_has_the_current_socket() {
    assertThat(isLost(LATER, 200, OWN + SOCKET.formatted("//deleted"))).isTrue();
    assertThat(isLost(EARLIER, 200, OWN)).as("unmounted").isTrue();
    assertThat(isLost(EARLIER, 200, OWN + SOCKET.formatted(""))).isFalse();
  }

  @Test
  void if_the_pid_is_not_the_containers_its_age_decides() {
    assertThat(isLost(LATER, 200, SOCKET.formatted("//deleted"))).isFalse();
    assertThat(isLost(EARLIER, 200, SOCKET.formatted(""))).isTrue();
  }

  @Test
  void there_is_no_verdict_without_the_engines_answer_or_before_the_new_socket()
      throws IOException {
    String stale = OWN + SOCKET.formatted("//deleted");
    assertThat(isLost(EARLIER, 500, stale)).isFalse();
    Files.delete(socket.file());
    assertThat(isLost(EARLIER, 200, stale)).isFalse();
  }

  @Test
  void a_new_socket_of_the_engine_does_not_concern_a_container_without_its_directory()
      throws IOException {
    Files.createFile(socket.engine());
    assertThat(isLost(LATER, 200, "")).isFalse();
  }
}
