package dev.waggle.manager.adapter.gate.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.FakeServer;
import dev.waggle.manager.adapter.gate.TestCa;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A follower's connection to the leader outlives the client that it was opened for. */
@Timeout(60)
class LeaderPoolTest {
  private static final int CLIENTS = 12;

  private final TestCa ca = new TestCa();
  private TestNode follower;
  private TestNode leader;

  @BeforeEach
  void open() throws IOException {
    leader = new TestNode("two", TestNode.LONG_TIMEOUTS);
    leader.tls = Optional.of(ca.manager("node2"));
    follower = new TestNode("one", TestNode.LONG_TIMEOUTS);
    follower.tls = Optional.of(ca.manager("node1"));
    follower.openLocal();
    follower.leaders.other(new LeaderView.Leader(leader.openCluster(), "node2"));
    // The leader has one connection to its server for each that the follower has opened.
    leader.server.on(
        "/tasks", asked -> FakeServer.answer(asked, 200, "" + asked.getRemoteAddress().getPort()));
  }

  @AfterEach
  void close() throws IOException {
    follower.close();
    leader.close();
  }

  private Set<String> connectionsOfReads() throws IOException {
    Set<String> used = new HashSet<>();
    for (int i = 0; i < CLIENTS; i++) {
      try (Wire wire = follower.connect()) {
        used.add(wire.get("/tasks").text());
      }
    }
    return used;
  }

  @Test
  void reads_share_connections_until_the_certificate_is_replaced() throws IOException {
    Set<String> used = connectionsOfReads();
    assertThat(used).hasSizeLessThan(CLIENTS / 2);

    follower.tls = Optional.of(ca.manager("node1"));

    assertThat(connectionsOfReads()).doesNotContainAnyElementsOf(used);
  }

  @Test
  void a_write_is_not_sent_on_a_connection_that_may_be_dead() throws IOException {
    Set<String> used = connectionsOfReads();

    try (Wire wire = follower.connect()) {
      assertThat(wire.post("/tasks", "{}").text()).containsOnlyDigits().isNotIn(used);
    }
  }

  @Test
  void a_client_does_not_get_the_answer_of_one_that_left() throws Exception {
    Semaphore arrived = new Semaphore(0);
    Semaphore left = new Semaphore(0);
    leader.server.on(
        "/secrets",
        asked -> {
          arrived.release();
          left.acquireUninterruptibly();
          FakeServer.answer(asked, 200, "for the one that left");
        });
    connectionsOfReads();
    try (Wire wire = follower.connect()) {
      wire.request("GET", "/secrets");
      arrived.acquire();
    }
    left.release();

    assertThat(connectionsOfReads()).allSatisfy(text -> assertThat(text).containsOnlyDigits());
  }

  @Test
  void a_read_on_a_pooled_connection_goes_to_the_next_leader() throws Exception {
    Semaphore arrived = new Semaphore(0);
    leader.server.on("/nodes", _ -> arrived.release());
    connectionsOfReads();

    try (Wire wire = follower.connect()) {
      wire.request("GET", "/nodes");
      arrived.acquire();
      follower.leaders.thisNode();

      assertThat(wire.answer().text()).startsWith("server one");
    }
  }
}
