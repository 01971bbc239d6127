package dev.waggle.manager.adapter.gate.agents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.TestCa;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.core.agents.dispatch.Dispatcher.HeartbeatResult;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import dev.waggle.protocol.SessionId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that the gate handles heartbeats without passing them to the application server. */
@Timeout(60)
class HeartbeatHandlerTest {
  private static final NodeId NODE = new NodeId("n1" + "0".repeat(23));
  private static final NodeId OTHER = new NodeId("n2" + "0".repeat(23));
  private static final SessionId SESSION = new SessionId("s1" + "0".repeat(23));
  private static final String PATH = "/waggle/v1/agent/session/" + SESSION + "/heartbeat";
  private static final Heartbeat HEARTBEAT =
      new Heartbeat(7, Optional.empty(), Optional.of("no engine"), List.of(OTHER));
  private static final String BODY = text(HEARTBEAT);

  private record Taken(NodeId node, SessionId session, Heartbeat heartbeat) {}

  private final TestCa ca = new TestCa();
  private final BlockingQueue<Taken> taken = new LinkedBlockingQueue<>();
  private final BlockingQueue<Consumer<HeartbeatResult>> answers = new LinkedBlockingQueue<>();
  private TestNode node;
  private InetSocketAddress address;

  @BeforeEach
  void open() throws IOException {
    node = new TestNode();
    node.tls = Optional.of(ca.manager(OTHER.value()));
    address = node.openCluster();
    node.server.seen.clear();
    answering(HeartbeatResult.ACCEPTED);
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  private static String text(AgentMessage message) {
    byte[] json = EngineJson.log().toJsonBytes(message, AgentMessage.class);
    return new String(json, StandardCharsets.UTF_8);
  }

  private void answering(HeartbeatResult heard) {
    node.heartbeats =
        (from, session, heartbeat, answer) -> {
          taken.add(new Taken(from, session, heartbeat));
          answer.accept(heard);
        };
  }

  private Wire as(SSLContext who) throws IOException {
    return Wire.tls(address, who);
  }

  private Wire worker() throws IOException {
    return as(ca.worker(NODE.value()));
  }

  /** Sends a heartbeat, waits until the gate dispatches it, and returns the response callback. */
  private Consumer<HeartbeatResult> unanswered(Wire wire) throws Exception {
    node.heartbeats = (_, _, _, answer) -> answers.add(answer);
    wire.request("POST", PATH, "Content-Length: " + BODY.length()).send(BODY);
    Consumer<HeartbeatResult> answer = answers.poll(30, TimeUnit.SECONDS);
    assertThat(answer).isNotNull();
    return answer;
  }

  @Test
  void each_is_taken_as_the_certificates_node_and_the_server_hears_of_none() throws IOException {
    try (Wire wire = worker()) {
      for (int i = 0; i < 3; i++) {
        assertThat(wire.post(PATH, BODY).status()).isEqualTo(204);
        assertThat(taken.remove()).isEqualTo(new Taken(NODE, SESSION, HEARTBEAT));
      }
      assertThat(wire.post("/waggle/v1/agent/session", "{}").text()).startsWith("server one");
      assertThat(wire.post(PATH, BODY).status()).isEqualTo(204);
    }
    assertThat(node.server.seen).containsExactly("POST /waggle/v1/agent/session");
  }

  @Test
  void out_of_session_the_agent_is_told_to_open_a_new_one() throws IOException {
    for (HeartbeatResult over :
        List.of(HeartbeatResult.NO_SESSION, HeartbeatResult.TOO_FAR_BEHIND)) {
      answering(over);
      try (Wire wire = worker()) {
        Answer answer = wire.post(PATH, BODY);
        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.text())
            .isEqualTo("{\"message\":\"the session is over: open a new one\"}\n");
      }
    }
  }

  @Test
  void a_manager_hands_on_those_of_others_and_nobody_else_does() throws IOException {
    String header = "X-Waggle-Forwarded-For: node " + NODE + " worker cluster1";
    try (Wire wire = as(ca.manager(OTHER.value()))) {
      assertThat(wire.post(PATH, BODY, header, "X-Waggle-Hops: 1").status()).isEqualTo(204);
      assertThat(taken.remove().node()).isEqualTo(NODE);
      assertThat(wire.post(PATH, BODY).status()).isEqualTo(204);
      assertThat(taken.remove().node()).isEqualTo(OTHER);
    }
    try (Wire wire = as(ca.worker(OTHER.value()))) {
      assertThat(wire.post(PATH, BODY, header).status()).isEqualTo(204);
      assertThat(taken.remove().node()).isEqualTo(OTHER);
    }
  }

  @Test
  void what_is_none_is_refused_and_the_connection_goes_on() throws IOException {
    try (Wire wire = worker()) {
      String hello = text(new AgentMessage.Statuses(true, List.of()));
      assertThat(wire.post(PATH, hello).status()).isEqualTo(400);
      assertThat(wire.post(PATH, "{").status()).isEqualTo(400);
      assertThat(wire.post(PATH, "").status()).isEqualTo(400);
      assertThat(wire.post(PATH, " ".repeat((256 << 10) + 1)).status()).isEqualTo(413);
      assertThat(wire.post(PATH, BODY).status()).isEqualTo(204);
    }
    assertThat(taken).hasSize(1);
  }

  @Test
  void without_a_session_or_a_certificate_the_server_is_asked() throws IOException {
    String noSession = "/waggle/v1/agent/session/none/heartbeat";
    try (Wire wire = worker()) {
      assertThat(wire.post(noSession, BODY).text()).startsWith("server one");
      assertThat(wire.get(noSession).status()).isEqualTo(403);
    }
    node.openLocal();
    try (Wire wire = node.connect()) {
      assertThat(wire.post(PATH, BODY).text()).startsWith("server one");
    }
    assertThat(taken).isEmpty();
  }

  @Test
  void an_answer_after_the_gates_end_is_no_matter_to_who_gives_it() throws Exception {
    Consumer<HeartbeatResult> late;
    try (Wire wire = worker()) {
      late = unanswered(wire);
    }
    node.gate.close();
    late.accept(HeartbeatResult.ACCEPTED);
  }

  @Test
  void an_agent_that_waits_no_longer_is_no_matter_to_the_next() throws Exception {
    Consumer<HeartbeatResult> left;
    try (Wire wire = worker()) {
      left = unanswered(wire);
    }
    left.accept(HeartbeatResult.ACCEPTED);
    try (Wire wire = worker()) {
      unanswered(wire).accept(HeartbeatResult.ACCEPTED);
      assertThat(wire.answer().status()).isEqualTo(204);
    }
  }

  @Test
  void a_stream_ends_at_a_line_that_is_no_heartbeat() throws IOException {
    for (String bad : List.of("\n" + BODY + "\n", "{\n", " ".repeat(Heartbeat.MAX_BYTES + 1))) {
      try (Wire wire = worker()) {
        wire.request("GET", PATH);
        assertThat(wire.in.readNBytes(12)).asString().isEqualTo("HTTP/1.1 101");
        assertThatThrownBy(
                () -> {
                  wire.send(bad);
                  wire.in.readAllBytes();
                })
            .isInstanceOf(IOException.class)
            .isNotInstanceOf(SocketTimeoutException.class);
      }
    }
    assertThat(taken).isEmpty();
  }

  @Test
  void pings_that_arrive_together_count_once() throws Exception {
    Heartbeat next = new Heartbeat(8, Optional.empty(), Optional.empty(), List.of());
    try (Wire wire = worker()) {
      wire.request("GET", PATH).send(BODY + "\n\n\n\n" + text(next) + "\n");
      assertThat(List.of(taken.take().heartbeat(), taken.take().heartbeat()))
          .containsExactly(HEARTBEAT, next);
    }
  }

  @Test
  void no_manager_opens_a_stream_for_another_node() throws IOException {
    String header = "X-Waggle-Forwarded-For: node " + NODE + " worker cluster1";
    try (Wire wire = as(ca.manager(OTHER.value()))) {
      assertThat(wire.get(PATH, header, "X-Waggle-Hops: 1").status()).isEqualTo(403);
    }
  }
}
