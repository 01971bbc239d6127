package dev.waggle.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.node.SocketPlan.Bind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SocketPlanTest {
  @TempDir Path dir;
  private SharedSocket socket;
  private String run;
  private String engine;

  @BeforeEach
  void offer_a_socket() throws IOException {
    run = Files.createDirectory(dir.resolve("run")).toString();
    engine = run + "/docker.sock";
    socket = new SharedSocket(dir, Path.of(engine));
    Files.createDirectory(socket.directory());
  }

  private SocketPlan plan(Bind... mounts) {
    return SocketPlan.of(socket, List.of(mounts), false, false);
  }

  private List<Bind> itselfAt(String place) {
    return List.of(
        new Bind(socket.file().toString(), place),
        new Bind(socket.directory().toString(), "/.waggle"));
  }

  @ParameterizedTest
  @CsvSource({
    "/var/run/docker.sock, /data, false, true",
    "/var/run/docker.sock, /data, true, false",
    "/var/run/docker.sock, /run, false, false",
    "/run/docker.sock, /var/run, false, false",
    "/var/run/docker.sock, /var, false, true",
    "/var/run/docker.sock, /var/running, false, true",
    "/tools/docker.sock, /tools/, false, false"
  })
  void it_is_a_link_where_the_container_writes_to_its_own_files_and_else_the_socket_itself(
      String target, String other, boolean readOnly, boolean link) {
    List<Bind> mounts = List.of(new Bind(engine, target), new Bind("", other));
    List<String> place = List.of(target);
    List<Bind> directory = List.of(new Bind(socket.directory().toString(), "/run/waggle"));

    assertThat(SocketPlan.of(socket, mounts, readOnly, false))
        .isEqualTo(
            link
                ? new SocketPlan(place, directory, place)
                : new SocketPlan(place, itselfAt(target), List.of()));
  }

  @Test
  void the_whole_directory_stays_and_gets_the_socket_on_top() throws IOException {
    Path byLink = Files.createSymbolicLink(dir.resolve("var"), Path.of(run));

    assertThat(plan(new Bind(byLink + "/", "/var/run/")))
        .isEqualTo(new SocketPlan(List.of(), itselfAt("/var/run/docker.sock"), List.of()));
    assertThat(plan(new Bind(dir.toString(), "/host"))).isEqualTo(SocketPlan.NONE);
  }

  @Test
  void no_place_is_mounted_twice() {
    assertThat(plan(new Bind(run, "/run"), new Bind(engine, "/var/run/docker.sock")).added())
        .isEqualTo(itselfAt("/var/run/docker.sock"));
    assertThat(plan(new Bind(run, "/run"), new Bind("/dev/null", "/run/docker.sock")))
        .as("covered on purpose")
        .isEqualTo(SocketPlan.NONE);
  }

  @Test
  void nothing_is_created_or_covered_on_the_host() {
    assertThat(plan(new Bind(run, "/run"), new Bind(engine, "/docker.sock")).added())
        .extracting(Bind::target)
        .containsExactly("/run/docker.sock", "/docker.sock", "/.waggle");
    assertThat(plan(Bind.of(run, "/run", "rshared"))).isEqualTo(SocketPlan.NONE);
    assertThat(plan(Bind.of(run, "/run", "shared"), new Bind(engine, "/run/docker.sock")))
        .isEqualTo(SocketPlan.NONE);
  }
}
