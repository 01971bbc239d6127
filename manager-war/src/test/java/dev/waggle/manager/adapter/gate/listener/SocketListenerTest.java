package dev.waggle.manager.adapter.gate.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.Eventually;
import dev.waggle.manager.adapter.gate.FakeEngine;
import dev.waggle.manager.adapter.gate.FakeServer;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.model.api.ApiVersion;
import dev.waggle.node.SharedSocket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests the lifecycle of the local socket file. */
@Timeout(60)
class SocketListenerTest {
  private TestNode node;

  @BeforeEach
  void start() throws IOException {
    node = new TestNode();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void the_socket_is_never_open_to_anyone_but_its_owner() throws Exception {
    Set<String> modes = new ConcurrentSkipListSet<>();
    AtomicBoolean over = new AtomicBoolean();
    Thread watcher =
        new Thread(() -> {
          while (!over.get()) {
            mode(node.socket()).ifPresent(modes::add);

            mode(node.dir.resolve(".gate")).ifPresent(modes::add);
          }
        });
    watcher.start();
    node.openLocal();
    Eventually.holds(() -> modes.contains("rw-------"));
    over.set(true);
    watcher.join();

    assertThat(modes).containsExactly("rw-------");
    assertThat(node.dir.resolve(".gate")).doesNotExist();
  }

  private static java.util.Optional<String> mode(Path path) {
    try {
      Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(path);
      return java.util.Optional.of(PosixFilePermissions.toString(permissions));
    } catch (NoSuchFileException _) {
      return java.util.Optional.empty();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void what_a_killed_process_left_is_replaced() throws IOException {
    Files.createFile(node.socket());
    Files.createFile(node.dir.resolve(".gate"));
    node.openLocal();
    try (Wire wire = node.connect()) {
      assertThat(wire.get("/_ping").status()).isEqualTo(200);
    }
  }

  @Test
  void closing_removes_the_socket_and_ends_open_streams() throws IOException {
    node.server.on(
        "/waggle/v1/stream",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange.getResponseBody().flush();
        });
    node.openLocal();
    List<Wire> streams = new ArrayList<>();
    try {
      for (int i = 0; i < 50; i++) {
        Wire wire = node.connect();
        streams.add(wire);
        wire.request("GET", "/waggle/v1/stream");
        assertThat(Answer.readHead(wire.in).status()).isEqualTo(200);
      }
      node.gate.close();
      assertThat(node.socket()).doesNotExist();
      for (Wire wire : streams) {
        assertThat(wire.in.read()).isEqualTo(-1);
      }
    } finally {
      for (Wire wire : streams) {
        wire.close();
      }
    }
  }

  @Test
  void closing_leaves_a_socket_alone_that_is_another_ones() throws IOException {
    node.openLocal();
    Files.delete(node.socket());
    Files.createFile(node.socket());
    node.gate.close();
    assertThat(node.socket()).exists();
  }

  @Test
  void no_listener_opens_before_the_application_answers() throws IOException {
    AtomicBoolean loaded = new AtomicBoolean();
    node.server.on(
        "/_ping", exchange -> FakeServer.answer(exchange, loaded.get() ? 200 : 404, "OK"));
    CompletionStage<?> opening = node.gate.openLocal(node.socket());
    Eventually.holds(() -> node.server.seen.size() > 2);
    assertThat(node.socket()).doesNotExist();
    assertThat(opening.toCompletableFuture()).isNotDone();
    loaded.set(true);
    TestNode.await(opening);
    try (Wire wire = node.connect()) {
      assertThat(wire.get("/_ping").status()).isEqualTo(200);
    }
  }

  @Test
  void the_version_of_the_engine_is_known_when_the_listener_opens() throws IOException {
    node.openLocal();
    try (Wire wire = node.connect()) {
      assertThat(wire.get("/_ping").text())
          .containsIgnoringCase("X-Waggle-Api-Version: " + ApiVersion.HIGHEST);
    }
  }

  @Test
  void a_path_that_is_too_long_for_a_socket_is_one_clear_line() {
    Path deep = node.dir.resolve("d".repeat(100)).resolve("waggle.sock");
    assertThatThrownBy(() -> node.gate.openLocal(deep))
        .isInstanceOf(GateException.class)
        .hasMessageContaining(
            "bytes long, at most 100 are possible: choose a shorter data directory")
        .message()
        .hasLineCount(1);
  }

  @Test
  void a_directory_that_cannot_be_written_is_one_clear_line() {
    assertThatThrownBy(
            () -> TestNode.await(node.gate.openLocal(Path.of("/proc/nothing/waggle.sock"))))
        .hasCauseInstanceOf(GateException.class)
        .hasMessageContaining("cannot open the socket /proc/nothing/waggle.sock: ");
  }

  private static String permissions(Path file) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
  }

  @Test
  void a_container_that_asks_for_the_engines_socket_gets_one_that_serves_the_swarm_too()
      throws IOException {
    Files.setPosixFilePermissions(
        node.engine.socket(), PosixFilePermissions.fromString("rw-------"));
    SharedSocket socket = new SharedSocket(node.dir, node.engine.socket());
    node.openLocal().gate.openForContainers(socket);
    assertThat(permissions(socket.file())).isEqualTo("rw-------");
    Files.setPosixFilePermissions(
        node.engine.socket(), PosixFilePermissions.fromString("rw-rw----"));
    Eventually.holds(() -> permissions(socket.file()).equals("rw-rw----"));
    try (Wire inside = Wire.unix(socket.file())) {
      assertThat(inside.get("/services").text()).startsWith("server one");
      assertThat(inside.get("/containers/json").text()).startsWith("engine");
    }

    List<String> bodies = new CopyOnWriteArrayList<>();
    AtomicInteger linked = new AtomicInteger(200);
    AtomicReference<String> hidden = new AtomicReference<>("nothing");
    node.engine.seen.clear();
    node.engine.script((head, wire) -> {
      byte[] body = wire.in.readNBytes(FakeEngine.contentLength(head));
      bodies.add(new String(body, StandardCharsets.ISO_8859_1));
      boolean unseen = bodies.getLast().contains(hidden.get());
      int made = unseen ? 400 : 201;
      int status = head.startsWith("POST") ? made : head.startsWith("PUT") ? linked.get() : 204;
      String id = status == 204 ? "" : "{\"Id\":\"c1\"}";
      wire.send("HTTP/1.1 " + status + " X\r\nContent-Length: " + id.length() + "\r\n\r\n" + id);
      return true;
    });
    String asks = "{\"HostConfig\":{\"Binds\":[\"" + socket.engine() + ":/var/run/docker.sock\"]}}";
    try (Wire client = node.connect()) {
      Answer made = client.post("/v1.41/containers/create?name=tool", asks);
      assertThat(made.status()).isEqualTo(201);
      assertThat(made.text()).isEqualTo("{\"Id\":\"c1\"}");
      assertThat(node.engine.seen)
          .containsExactly(
              "POST /v1.41/containers/create?name=tool HTTP/1.1",
              "PUT /containers/c1/archive?path=/ HTTP/1.1");
      assertThat(bodies.get(0)).contains(socket.directory().toString());
      assertThat(bodies.get(1)).startsWith("var/run/docker.sock\0").contains("/run/waggle/sock\0");

      client.post("/containers/create", "{\"HostConfig\":{\"VolumesFrom\":[\"/tool:ro\"]}}");
      assertThat(node.engine.seen).contains("GET /containers/tool/json HTTP/1.1");

      linked.set(500);
      assertThat(client.post("/containers/create", asks).status()).isEqualTo(500);
      assertThat(node.engine.seen).last().isEqualTo("DELETE /containers/c1?force=1&v=1 HTTP/1.1");

      hidden.set(socket.directory().toString());
      assertThat(client.post("/containers/create", asks).status()).isEqualTo(201);
      assertThat(bodies).last().as("the engine does not see that directory").isEqualTo(asks);

      assertThat(client.post("/containers/create", "{\"Image\" : 1}").status()).isEqualTo(201);
      assertThat(bodies).last().as("as it came").isEqualTo("{\"Image\" : 1}");
    }
    node.gate.close();
    assertThat(socket.file()).as("for containers that start before the node").exists();
  }

  @Test
  void more_connections_than_allowed_are_closed_at_once() throws IOException {
    GateLimits two =
        new GateLimits(
            2,
            2,
            2,
            2,
            GateLimits.DEFAULTS.headTimeout(),
            GateLimits.DEFAULTS.maxBody(),
            GateLimits.DEFAULTS.bodyTimeout(),
            GateLimits.DEFAULTS.bodiesInFlight(),
            GateLimits.DEFAULTS.leaderWait(),
            GateLimits.DEFAULTS.linger(),
            GateLimits.DEFAULTS.unauthenticatedTimeout());
    try (TestNode small = new TestNode("small", two).openLocal();
        Wire first = small.connect();
        Wire second = small.connect()) {
      assertThat(first.get("/_ping").status()).isEqualTo(200);
      assertThat(second.get("/_ping").status()).isEqualTo(200);
      try (Wire third = small.connect()) {
        assertThat(third.in.read()).isEqualTo(-1);
      }
      assertThat(first.get("/_ping").status()).isEqualTo(200);
    }
  }
}
