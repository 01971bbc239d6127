package dev.waggle.manager.app.console;

import static dev.waggle.manager.app.console.ConsoleManager.ROOT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.Eventually;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.app.manager.LeaderCalls;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.session.ConsoleLogins;
import dev.waggle.manager.core.commands.session.Requester;
import dev.waggle.manager.core.commands.session.SessionChange;
import dev.waggle.manager.core.commands.session.SessionCommands;
import dev.waggle.manager.core.commands.session.SessionSummary;
import dev.waggle.manager.core.commands.session.SignIn;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.model.api.LinkGrant;
import dev.waggle.model.api.LinkRequest;
import dev.waggle.model.id.ConsoleSessionId;
import dev.waggle.model.object.ConsoleRole;
import dev.waggle.model.object.Node;
import dev.waggle.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests sign-in links, sessions and the listener's lifecycle on one manager. */
@Timeout(60)
class LoginServiceTest {
  private static final ConsoleOptions LOOPBACK =
      new ConsoleOptions(Optional.empty(), Optional.empty());
  private static final InetAddress HERE = InetAddress.getLoopbackAddress();

  @TempDir private Path dir;
  private final int cluster = FreePorts.inARow(8);
  private ConsoleManager manager;

  private void start(ClusterState state) throws IOException {
    manager = new ConsoleManager(state, LOOPBACK, dir, TestNode.LONG_TIMEOUTS);
    TestNode.await(manager.node.gate.openCluster(new InetSocketAddress(HERE, cluster)));
  }

  @BeforeEach
  void start() throws IOException {
    start(Clusters.clusterWith(Clusters.cluster(), Clusters.node("leader")));
  }

  @AfterEach
  void close() throws IOException {
    manager.close();
  }

  private static boolean isBound(int port) {
    try (ServerSocket free = new ServerSocket(port, 1, HERE)) {
      return !free.isBound();
    } catch (IOException _) {
      return true;
    }
  }

  @Test
  void it_listens_from_the_first_link_until_after_the_last_session() {
    manager.port.poll();
    assertThat(isBound(cluster + 5)).isFalse();

    assertThat(manager.link(ConsoleRole.VIEWER).link())
        .matches("http://\\w+\\.localhost:" + (cluster + 5) + "/ui/#[A-Z2-7]{4}(-[A-Z2-7]{4}){7}");
    IntStream.range(0, 2 * ConsolePort.POLLS_TO_CLOSE).forEach(_ -> manager.port.poll());
    assertThat(isBound(cluster + 5)).isTrue();

    manager.logins(ROOT).endAll();
    manager.port.poll();
    assertThat(isBound(cluster + 5)).as("the page still gets its 401").isTrue();
    IntStream.range(0, ConsolePort.POLLS_TO_CLOSE).forEach(_ -> manager.port.poll());
    Eventually.holds(() -> !isBound(cluster + 5));
  }

  @Test
  void it_avoids_ports_that_are_taken_or_a_nodes_and_keeps_its_own_over_a_restart()
      throws IOException {
    Node stopped = Clusters.node("stopped").build();
    Node placed =
        stopped.withBookkeeping(
            stopped.bookkeeping().withClusterAddr("127.0.0.1:" + (cluster + 6)));
    manager.state = Clusters.clusterWith(Clusters.cluster(), () -> Stream.of(placed));
    ConsoleManager.Browser anna;
    try (ServerSocket taken = new ServerSocket(cluster + 5, 1, HERE)) {
      anna = manager.signIn(ConsoleRole.VIEWER);
      assertThat(manager.port.open().address().getPort()).isEqualTo(taken.getLocalPort() + 2);
    }
    manager.close();

    start(manager.state);
    manager.port.poll();

    try (Wire wire = Wire.tcp(new InetSocketAddress(HERE, cluster + 7))) {
      assertThat(wire.get("/waggle/v1/history", anna.with()).status()).isEqualTo(200);
    }
  }

  @Test
  void sessions_whose_pages_may_have_reached_another_program_on_its_port_are_refused()
      throws IOException {
    ConsoleManager.Browser before = manager.signIn(ConsoleRole.ADMINISTRATOR);
    manager.close();
    ConsoleManager.Browser after;
    try (ServerSocket taken = new ServerSocket(cluster + 5, 1, HERE)) {
      start(manager.state);
      after = manager.signIn(ConsoleRole.VIEWER);
      assertThat(manager.port.open().address().getPort()).isEqualTo(taken.getLocalPort() + 1);
      assertThat(manager.get("/waggle/v1/history", before.with()).status()).isEqualTo(401);
    }
    manager.close();
    start(manager.state);
    assertThat(manager.get("/waggle/v1/history", before.with()).status()).isEqualTo(401);
    assertThat(manager.get("/waggle/v1/history", after.with()).status()).isEqualTo(200);
  }

  @Test
  void ending_all_ends_the_local_ones_also_without_a_leader() {
    manager.link(ConsoleRole.VIEWER);
    manager.hasLeader = false;
    manager.link(ConsoleRole.VIEWER);
    assertThatThrownBy(manager.logins(ROOT)::endAll).hasMessageContaining("does not have a leader");
    assertThat(manager.logins(ROOT).list())
        .extracting(SessionSummary::local)
        .containsExactly(false);
  }

  @Test
  void a_link_opens_once_and_no_secret_leaves_this_manager() {
    LinkGrant link = manager.link(ConsoleRole.OPERATOR);
    ConsoleLogins.Opened opened = manager.logins(ROOT).open(new SignIn(link.code(), true, false));

    assertThat(opened.setCookie())
        .matches(
            "__Host-waggle-"
                + Clusters.id("leader")
                + "=[0-9a-f]{64}; Max-Age=86401; Path=/; HttpOnly; SameSite=Strict; Secure");
    assertThat(opened.session().createdBy()).isEqualTo("root @ leader");
    for (String code : List.of(link.code(), "guess", "")) {
      assertThatThrownBy(() -> manager.logins(ROOT).open(new SignIn(code, false, false)))
          .hasMessageContaining("has been used");
    }
    assertThat(manager.sent).as("guesses do not reach the leader").hasSize(2);
    assertThat(
            EngineJson.log().toJson(manager.state.snapshot())
                + manager.sent
                + manager.logins(ROOT).list())
        .doesNotContain(
            link.code(),
            opened.session().key().orElseThrow(),
            opened.setCookie().replaceAll("^[^=]*=|;.*", ""));
    for (SessionChange change : manager.sent) {
      SessionChange.RequestBody body = new SessionChange.RequestBody(change);
      assertThat(
              EngineJson.api()
                  .fromClient(EngineJson.api().toJsonBytes(body), SessionChange.RequestBody.class))
          .isEqualTo(body);
    }
  }

  @Test
  void without_a_leader_the_link_is_view_only_for_an_hour_and_in_memory() throws IOException {
    manager.hasLeader = false;
    LinkGrant link = manager.link(ConsoleRole.ADMINISTRATOR);
    assertThat(link.role()).isEqualTo(ConsoleRole.VIEWER);
    assertThat(link.expiresAt()).isEqualTo(manager.now.plus(Duration.ofHours(1)));
    assertThat(link.warning().orElseThrow()).contains("no leader answers");
    assertThat(manager.logins(ROOT).open(new SignIn(link.code(), false, false)).session().local())
        .isTrue();
    assertThatThrownBy(() -> manager.logins(ROOT).open(new SignIn(link.code(), false, false)))
        .hasMessageContaining("has been used");

    ConsoleManager.Browser anna = manager.signIn(ConsoleRole.ADMINISTRATOR);
    assertThat(manager.get("/waggle/v1/history", anna.with()).text())
        .contains("viewer " + anna.id() + " host1 local");
    manager.logins(ROOT).end(anna.id(), false);
    assertThat(manager.get("/waggle/v1/history", anna.with()).status()).isEqualTo(401);
  }

  @Test
  void a_session_gets_no_link_that_the_leader_has_not_checked() {
    ConsoleManager.Browser anna = manager.signIn(ConsoleRole.ADMINISTRATOR);
    manager.hasLeader = false;
    ConsoleLogins logins =
        manager.logins(new Requester("anna @ host1", Optional.of(new ConsoleSessionId(anna.id()))));

    assertThat(logins.callerSession().role()).isEqualTo(ConsoleRole.ADMINISTRATOR);
    assertThatThrownBy(() ->
            logins.createLink(
                new LinkRequest(Optional.empty(), Optional.empty(), Optional.empty())))
        .hasMessageContaining("does not have a leader");
    assertThatThrownBy(() -> logins.end("nobody", false)).hasMessage("session nobody not found");
  }

  @Test
  void a_worker_names_the_managers() {
    manager.isManager = false;
    assertThatThrownBy(() -> manager.link(ConsoleRole.VIEWER))
        .hasMessageContaining("on a manager (10.0.0.7)");
    assertThat(isBound(cluster + 5)).isFalse();
  }

  @Test
  void the_leaders_refusal_keeps_its_kind_on_the_way() {
    for (Rejection refusal :
        List.of(
            SessionCommands.NO_LINK,
            SessionCommands.limitReached(),
            Rejection.failedPrecondition("older"))) {
      int status =
          refusal.equals(SessionCommands.NO_LINK)
              ? 401
              : refusal.equals(SessionCommands.limitReached()) ? 409 : 400;
      byte[] body =
          DockerAnswer.error(status, refusal.message()).body().getBytes(StandardCharsets.UTF_8);
      assertThat(LeaderCalls.refusal(status, body)).isEqualTo(refusal);
    }
  }
}
