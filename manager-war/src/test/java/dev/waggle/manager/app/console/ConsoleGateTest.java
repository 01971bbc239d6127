package dev.waggle.manager.app.console;

import static dev.waggle.manager.app.console.ConsoleManager.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.FakeServer;
import dev.waggle.manager.adapter.gate.TestCa;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import dev.waggle.manager.adapter.gate.upstream.LeaderView;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.object.ConsoleRole;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the console's listener lets through. */
@Timeout(60)
class ConsoleGateTest {
  private static final ConsoleOptions LOOPBACK =
      new ConsoleOptions(Optional.empty(), Optional.empty());
  private static final String VIEW = "/waggle/v1/view/nodes";

  @TempDir private Path dir;
  private ConsoleManager manager;

  private ConsoleManager open(GateLimits limits) throws IOException {
    ConsoleManager made =
        new ConsoleManager(Clusters.clusterWith(Clusters.cluster()), LOOPBACK, dir, limits);
    made.node.openCluster();
    return made;
  }

  @BeforeEach
  void open() throws IOException {
    manager = open(TestNode.LONG_TIMEOUTS);
  }

  @AfterEach
  void close() throws IOException {
    manager.close();
  }

  @Test
  void a_request_needs_both_halves_of_one_session_and_the_server_gets_neither() throws IOException {
    ConsoleManager.Browser anna = manager.signIn(ConsoleRole.VIEWER);
    ConsoleManager.Browser other = manager.signIn(ConsoleRole.VIEWER);
    try (Wire wire = manager.connect()) {
      Answer answer =
          wire.get(
              VIEW,
              anna.with(
                  "X-Waggle-Caller: local uid=0 pid=1",
                  "X-Waggle-Hops: 1",
                  "X-Waggle-Read: stale"));
      assertThat(answer.text())
          .containsIgnoringCase(
              "X-Waggle-Caller: person anna viewer " + anna.id() + " host1 stored")
          .containsIgnoringCase("X-Waggle-Read: stale")
          .doesNotContainIgnoringCase("cookie", "X-Waggle-Key", "uid=0");
      assertThat(answer.headers())
          .containsEntry("content-security-policy", "sandbox")
          .containsEntry("cache-control", "no-store")
          .containsEntry("x-content-type-options", "nosniff")
          .containsKey("content-type");

      // An earlier authenticated request on this connection must not count.
      assertThat(wire.get(VIEW).status()).isEqualTo(401);
      assertThat(wire.get(VIEW, anna.cookie()).status()).isEqualTo(401);
      assertThat(wire.get(VIEW, anna.key()).status()).isEqualTo(401);
      assertThat(wire.get(VIEW, anna.cookie(), other.key()).status()).isEqualTo(401);
      assertThat(wire.get(VIEW, other.cookie(), anna.cookie(), anna.key()).status()).isEqualTo(200);
      assertThat(wire.get("/ui/app.js").status()).isEqualTo(200);
      assertThat(wire.get("/containers/json", anna.with()).status()).isEqualTo(403);
    }
    assertThat(manager.sessions.refusals()).isEqualTo(5);
    assertThat(manager.node.engine.seen).isEmpty();
  }

  @Test
  void another_site_gets_the_files_and_nothing_else() throws IOException {
    ConsoleManager.Browser anna = manager.signIn(ConsoleRole.ADMINISTRATOR);
    String otherPort = "Sec-Fetch-Site: same-site";
    assertThat(manager.get(VIEW, anna.with("Sec-Fetch-Site: same-origin")).status()).isEqualTo(200);
    assertThat(manager.get(VIEW, anna.with(otherPort)).text()).contains("from other sites");
    assertThat(manager.get("/ui/", "Sec-Fetch-Site: cross-site").status()).isEqualTo(200);
    try (Wire wire = manager.connect()) {
      assertThat(wire.post("/waggle/v1/console/session", "{}", otherPort).status()).isEqualTo(403);
    }
  }

  @Test
  void a_silent_stream_is_cut_when_its_session_is_ended_or_expires() throws IOException {
    manager.node.server.on(
        VIEW,
        asked -> {
          asked.sendResponseHeaders(200, 0);
          asked.getResponseBody().write('x');
          asked.getResponseBody().flush();
        });
    ConsoleManager.Browser ended = manager.signIn(ConsoleRole.VIEWER);
    ConsoleManager.Browser expired = manager.signIn(ConsoleRole.VIEWER);
    try (Wire first = stream(ended);
        Wire second = stream(expired)) {
      manager.logins(ROOT).end(ended.id(), false);
      assertThatThrownBy(first.in::read).hasMessageContaining("reset");
      assertThat(manager.get("/waggle/v1/history", ended.with()).status()).isEqualTo(401);
      assertThat(manager.get("/waggle/v1/history", expired.with()).status()).isEqualTo(200);

      manager.now = manager.now.plus(Duration.ofHours(24));
      assertThatThrownBy(second.in::read).hasMessageContaining("reset");
    }
  }

  private Wire stream(ConsoleManager.Browser browser) throws IOException {
    Wire wire = manager.connect().request("GET", VIEW, browser.with());
    assertThat(Answer.readHead(wire.in).status()).isEqualTo(200);
    assertThat(Answer.readChunk(wire.in)).hasSize(1);
    return wire;
  }

  @Test
  void a_write_whose_body_comes_after_the_session_is_refused() throws IOException {
    ConsoleManager.Browser anna = manager.signIn(ConsoleRole.ADMINISTRATOR);
    try (Wire wire = manager.connect()) {
      wire.request(
          "POST", "/waggle/v1/apply", anna.with("Content-Length: 2", "Expect: 100-continue"));
      assertThat(Answer.readHead(wire.in).status()).isEqualTo(100);
      manager.logins(ROOT).end(anna.id(), false);
      assertThat(wire.send("{}").answer().status()).isEqualTo(401);
    }
  }

  @Test
  void the_request_that_signs_out_gets_its_answer() throws IOException {
    ConsoleManager.Browser anna = manager.signIn(ConsoleRole.VIEWER);
    manager.node.server.on(
        "/waggle/v1/console/session",
        asked -> {
          manager.logins(ROOT).end(anna.id(), false);
          FakeServer.answer(asked, 200, "ended");
        });
    try (Wire wire = manager.connect()) {
      assertThat(wire.request("DELETE", "/waggle/v1/console/session", anna.with()).answer().text())
          .isEqualTo("ended");
    }
  }

  @Test
  void a_manager_that_is_cut_off_lets_every_session_view_and_no_more() throws IOException {
    ConsoleManager.Browser anna = manager.signIn(ConsoleRole.ADMINISTRATOR);
    manager.node.clients.informed = false;

    assertThat(manager.get(VIEW, anna.with()).text()).contains("person anna viewer");
    Answer spec = manager.get("/services", anna.with("X-Waggle-Read: stale"));
    assertThat(spec.status()).isEqualTo(503);
    assertThat(spec.text()).contains("view-only");
    assertThat(manager.get("/swarm", anna.with()).status()).isEqualTo(403);
  }

  @Test
  void a_starting_manager_does_not_say_that_a_session_is_over() throws IOException {
    ConsoleManager.Browser anna = manager.signIn(ConsoleRole.VIEWER);
    manager.state = ClusterState.empty();
    manager.node.leaders.starting = true;
    assertThat(manager.get(VIEW, anna.with()).status()).isEqualTo(503);
  }

  @Test
  void only_a_session_lifts_the_limits_of_an_unauthenticated_client() throws IOException {
    Duration minute = Duration.ofMinutes(1);
    manager.close();
    manager =
        open(
            new GateLimits(
                2000,
                1,
                200,
                100,
                minute,
                8L << 20,
                minute,
                32L << 20,
                minute,
                minute,
                Duration.ofMillis(700)));
    ConsoleManager.Browser anna = manager.signIn(ConsoleRole.VIEWER);
    String large = "Content-Length: " + (GateLimits.UNAUTHENTICATED_BODY + 1);
    AtomicReference<Wire> known = new AtomicReference<>();
    // Retry: on a busy machine an unauthenticated connection may time out before its request.
    await()
        .ignoreExceptions()
        .pollDelay(Duration.ZERO)
        .until(() -> {
          known.set(manager.connect());
          return known.get().get(VIEW, anna.with()).status() == 200;
        });
    try (Wire kept = known.get();
        Wire unauthenticated = manager.connect()) {
      assertThat(unauthenticated.in.read()).isEqualTo(-1);
      assertThat(kept.post("/waggle/v1/plan", "x".repeat(100_000), anna.with()).text())
          .contains("body 100000");
      await()
          .ignoreExceptions()
          .pollDelay(Duration.ZERO)
          .until(() -> manager.get(VIEW, anna.with()).text().contains("too many connections"));
      assertThat(kept.request("POST", "/waggle/v1/console/session", large).answer().status())
          .isEqualTo(413);
    }
  }

  @Test
  void the_leader_checks_session_and_role_of_a_forwarded_request_again() throws IOException {
    TestCa ca = new TestCa();
    ConsoleManager.Browser anna = manager.signIn(ConsoleRole.OPERATOR);
    try (ConsoleManager leader =
        new ConsoleManager(manager.state, LOOPBACK, dir, TestNode.LONG_TIMEOUTS)) {
      leader.node.tls = Optional.of(ca.manager("node2"));
      manager.node.tls = Optional.of(ca.manager("node1"));
      InetSocketAddress at = leader.node.openCluster();
      manager.node.leaders.other(new LeaderView.Leader(at, "node2"));
      String update = "/waggle/v1/services/web/update";
      String person = "X-Waggle-Forwarded-For: person anna %s " + anna.id() + " host1 %s";
      try (Wire browser = manager.connect();
          Wire peer = Wire.tls(at, ca.manager("node1"))) {
        assertThat(browser.post(update, "{}", anna.with()).text())
            .containsIgnoringCase(person.formatted("operator", "stored"))
            .doesNotContainIgnoringCase("cookie", "X-Waggle-Key");

        assertThat(peer.get("/services", person.formatted("operator", "stored")).status())
            .isEqualTo(403);
        assertThat(peer.get("/services", person.formatted("administrator", "stored")).status())
            .isEqualTo(401);
        assertThat(peer.get("/services", person.formatted("administrator", "local")).status())
            .isEqualTo(401);

        leader.logins(ROOT).endAll();
        assertThat(peer.get("/waggle/v1/settings", person.formatted("viewer", "local")).status())
            .isEqualTo(200);
        assertThat(browser.get("/waggle/v1/settings", anna.with()).status()).isEqualTo(401);
        leader.node.clients.informed = false;
        assertThat(browser.get("/waggle/v1/settings", anna.with()).status()).isEqualTo(503);
      }
    }
  }
}
