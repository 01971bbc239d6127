package dev.waggle.manager.adapter.gate.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.Eventually;
import dev.waggle.manager.adapter.gate.TestCa;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.upstream.LeaderView;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client's certificate at the cluster port. */
@Timeout(120)
class ClientGuardTest {
  private static final String UPGRADED =
      "HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n";

  private final TestCa ca = new TestCa();
  private final SSLContext anna = ca.context("O=cluster1,OU=swarm-client,CN=anna");
  private TestNode node;
  private InetSocketAddress clusterPort;

  @BeforeEach
  void open() throws IOException {
    node = new TestNode();
    node.tls = Optional.of(ca.manager("node1"));
    node.clients.tls = node.tls;
    clusterPort = node.openCluster();
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  @Test
  void a_client_gets_the_swarm_and_the_engine_but_nothing_of_nodes() throws IOException {
    try (Wire wire = Wire.tls(clusterPort, anna)) {
      assertThat(wire.get("/services", "X-Waggle-Forwarded-For: node n manager c").text())
          .containsIgnoringCase("X-Waggle-Caller: client anna ")
          .doesNotContainIgnoringCase("Forwarded-For");
      assertThat(wire.get("/containers/json").status()).isEqualTo(200);
      assertThat(wire.get(Paths.CLIENTS).status()).isEqualTo(200);
      for (String path :
          List.of(
              Paths.CLIENTS,
              Paths.BACKUP,
              Paths.BACKUP_WRITTEN,
              Paths.RESTORE,
              Paths.FOLLOWED,
              Paths.RENEW,
              Paths.SESSION,
              Paths.CALL,
              Paths.PROBE,
              Paths.JOIN_VOTERS,
              "/swarm/leave")) {
        assertThat(wire.request("POST", path).answer().status()).as(path).isEqualTo(403);
      }
    }
  }

  @Test
  void a_stack_s_key_stays_one_at_the_leader_and_gets_no_container() throws IOException {
    try (TestNode leader = new TestNode("two", TestNode.LONG_TIMEOUTS);
        Wire wire = Wire.tls(clusterPort, ca.context("O=cluster1,OU=swarm-client,CN=ci"))) {
      leader.tls = Optional.of(ca.manager("node2"));
      node.leaders.other(new LeaderView.Leader(leader.openCluster(), "node2"));

      assertThat(wire.get("/services").text())
          .containsPattern("(?i)X-Waggle-Forwarded-For: key ci [0-9a-f]{64} shop");
      assertThat(wire.get("/containers/c/json").status()).isEqualTo(404);
      assertThat(wire.get("/containers/json").status()).isEqualTo(403);
      assertThat(wire.get("/_ping").toString()).contains("it expires");
    }
  }

  @Test
  void only_clients_may_speak_the_older_tls() throws IOException {
    try (Wire wire = Wire.tls(clusterPort, anna, "TLSv1.2")) {
      assertThat(wire.get("/_ping").status()).isEqualTo(200);
    }
    for (SSLContext other : List.of(ca.manager("node2"), ca.anonymous())) {
      assertThatThrownBy(
              () -> {
                try (Wire wire = Wire.tls(clusterPort, other, "TLSv1.2")) {
                  wire.get(Paths.ROOT);
                }
              })
          .isInstanceOf(IOException.class);
    }
  }

  private Wire attached() throws IOException {
    Wire wire = Wire.tls(clusterPort, anna);
    wire.request("POST", "/containers/c/attach", "Connection: Upgrade", "Upgrade: tcp");
    assertThat(Answer.readHead(wire.in).status()).isEqualTo(101);
    return wire;
  }

  private void engineEchoesAtTheEnd() {
    node.engine.script((_, wire) -> {
      wire.send(UPGRADED).send(new String(wire.in.readAllBytes(), UTF_8));
      return false;
    });
  }

  @Test
  void output_arrives_after_the_end_of_input_within_tls() throws IOException {
    engineEchoesAtTheEnd();
    String much = "x".repeat(1 << 20);
    try (Socket tcp = new Socket(clusterPort.getAddress(), clusterPort.getPort());
        // Like a Go client, half-close TLS and keep the TCP connection open.
        Socket tls = anna.getSocketFactory().createSocket(tcp, "", clusterPort.getPort(), false)) {
      InputStream in = tls.getInputStream();
      tls.getOutputStream()
          .write(
              "POST /containers/c/attach HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n"
                  .getBytes(UTF_8));
      assertThat(Answer.readHead(in).status()).isEqualTo(101);
      tls.getOutputStream().write(much.getBytes(UTF_8));
      tls.shutdownOutput();
      assertThat(in.readAllBytes().length).isEqualTo(much.length());
    }
  }

  @Test
  void a_slow_reader_that_still_sends_gets_the_end_of_the_output() throws Exception {
    int much = 400_000;
    node.engine.script((_, wire) -> {
      wire.send(UPGRADED).send("x".repeat(much));
      return false;
    });
    try (Wire stream = attached()) {
      // Keep sending for longer than the gate waits for a client on the local socket.
      for (int i = 0; i < 13; i++) {
        stream.send("input");
        Thread.sleep(500);
      }
      assertThat(stream.in.readAllBytes().length).isEqualTo(much);
    }
  }

  @Test
  void revoking_ends_a_stream_and_the_next_connection_is_told_why() throws IOException {
    engineEchoesAtTheEnd();
    try (Wire stream = attached()) {
      node.clients.revoked.add("anna");
      assertThatIOException().isThrownBy(stream.in::read).withMessageContaining("reset");
      Eventually.holds(() -> node.engine.openConnections() == 0);
    }
    assertRefused("/_ping", 403, "anna was revoked");
  }

  @Test
  void a_manager_that_would_not_hear_of_a_revocation_serves_no_client() throws IOException {
    engineEchoesAtTheEnd();
    try (Wire stream = attached()) {
      node.clients.informed = false;
      assertThatIOException().isThrownBy(stream.in::read).withMessageContaining("reset");
    }
    assertRefused("/containers/json", 503, "no contact to a leader");
  }

  @Test
  void the_leader_refuses_what_a_follower_still_hands_on() throws IOException {
    try (TestNode leader = new TestNode("two", TestNode.LONG_TIMEOUTS);
        Wire wire = Wire.tls(clusterPort, anna)) {
      leader.tls = Optional.of(ca.manager("node2"));
      node.leaders.other(new LeaderView.Leader(leader.openCluster(), "node2"));
      assertThat(wire.get("/services").text())
          .containsIgnoringCase("X-Waggle-Forwarded-For: client anna ");
      leader.clients.revoked.add("anna");
      assertRefused("/services", 403, "anna was revoked");
    }
  }

  private void assertRefused(String path, int status, String why) throws IOException {
    try (Wire wire = Wire.tls(clusterPort, anna)) {
      Answer answer = wire.get(path);
      assertThat(answer.status()).isEqualTo(status);
      assertThat(answer.text()).contains(why);
    }
  }
}
