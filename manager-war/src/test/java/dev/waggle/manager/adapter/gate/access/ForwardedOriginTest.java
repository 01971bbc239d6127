package dev.waggle.manager.adapter.gate.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.TestCa;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The leader must recheck forwarded requests: the sender's routes or state may be outdated. */
@Timeout(60)
class ForwardedOriginTest {
  private static final String CLIENT = "client anna " + "0".repeat(64);
  private static final String WORKER = "node w1 worker cluster1";

  private final TestCa ca = new TestCa();
  private TestNode leader;
  private InetSocketAddress clusterPort;

  @BeforeEach
  void open() throws IOException {
    leader = new TestNode("leader", TestNode.LONG_TIMEOUTS);
    leader.tls = Optional.of(ca.manager("node1"));
    leader.leaders.thisNode();
    clusterPort = leader.openCluster();
  }

  @AfterEach
  void close() throws IOException {
    leader.close();
  }

  private Wire manager() throws IOException {
    return Wire.tls(clusterPort, ca.manager("node2"));
  }

  private int forwarded(String origin, String path) throws IOException {
    try (Wire wire = manager()) {
      return wire.post(path, "{}", "X-Waggle-Hops: 1", "X-Waggle-Forwarded-For: " + origin)
          .status();
    }
  }

  @Test
  void a_forwarded_request_opens_only_what_its_origin_may() throws IOException {
    leader.formerManagers.add("m3");

    assertThat(forwarded(CLIENT, Paths.BACKUP)).isEqualTo(403);
    assertThat(forwarded(CLIENT, Paths.CONSOLE_CHANGES)).isEqualTo(403);
    assertThat(forwarded(CLIENT, Paths.CLIENTS)).isEqualTo(403);
    assertThat(forwarded(WORKER, "/services/create")).isEqualTo(403);
    assertThat(forwarded("node m3 manager cluster1", Paths.BACKUP)).isEqualTo(403);
    assertThat(forwarded("anonymous 10.0.0.9", Paths.RENEW)).isEqualTo(403);
    assertThat(forwarded("a caller of a later version", "/services/create")).isEqualTo(403);
    assertThat(leader.server.seen).noneMatch(request -> request.startsWith("POST"));

    assertThat(forwarded("uid 0 @ node2", Paths.BACKUP)).isEqualTo(200);
    assertThat(forwarded(CLIENT, "/services/create")).isEqualTo(200);
    assertThat(forwarded(CLIENT, "/networks/create")).isEqualTo(200);
    assertThat(forwarded(WORKER, Paths.RENEW)).isEqualTo(200);
    assertThat(forwarded("node m4 manager cluster1", Paths.JOIN_VOTERS)).isEqualTo(200);
    assertThat(forwarded("anonymous fe80::1%br_0", Paths.JOIN)).isEqualTo(200);
  }

  @Test
  void a_write_whose_body_comes_after_its_managers_demotion_is_refused() throws IOException {
    try (Wire wire = manager();
        Wire relay = manager()) {
      relay.request(
          "POST",
          Paths.RENEW,
          "Content-Length: 2",
          "Expect: 100-continue",
          "X-Waggle-Forwarded-For: " + WORKER);
      assertThat(Answer.readHead(relay.in).status()).isEqualTo(100);
      wire.request("POST", "/secrets/create", "Content-Length: 2", "Expect: 100-continue");
      assertThat(Answer.readHead(wire.in).status()).isEqualTo(100);
      leader.formerManagers.add("node2");

      assertThat(wire.send("{}").answer().status()).isEqualTo(403);
      assertThat(relay.send("{}").answer().text()).contains("no longer a manager");
    }
  }

  @Test
  void a_demoted_manager_loses_its_open_stream() throws IOException {
    leader.server.on(
        Paths.HISTORY,
        asked -> {
          asked.sendResponseHeaders(200, 0);
          asked.getResponseBody().write('x');
          asked.getResponseBody().flush();
        });
    try (Wire wire = manager().request("GET", Paths.HISTORY)) {
      assertThat(Answer.readHead(wire.in).status()).isEqualTo(200);
      assertThat(Answer.readChunk(wire.in)).hasSize(1);
      leader.formerManagers.add("node2");

      assertThatIOException().isThrownBy(wire.in::read).withMessageContaining("reset");
    }
  }
}
