package dev.waggle.manager.adapter.gate.upstream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.waggle.manager.adapter.gate.Answer;
import dev.waggle.manager.adapter.gate.FakeServer;
import dev.waggle.manager.adapter.gate.TestCa;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import dev.waggle.manager.adapter.gate.http.GateLimits;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An unresponsive leader must not delay a read longer on a pooled connection than on a new one. */
@Timeout(60)
class LeaderProbeTest {
  /** Expires before a probe starts. */
  private static final Duration LEADER_WAIT = Duration.ofMillis(400);

  private TestNode follower;
  private TestNode leader;
  private Link link;

  @BeforeEach
  void a_follower_with_pooled_connections() throws IOException {
    TestCa ca = new TestCa();
    leader = new TestNode("two", TestNode.LONG_TIMEOUTS);
    leader.tls = Optional.of(ca.manager("node2"));
    follower = new TestNode("one", impatient(TestNode.LONG_TIMEOUTS));
    follower.tls = Optional.of(ca.manager("node1"));
    follower.openLocal();
    link = new Link(leader.openCluster());
    follower.leaders.other(new LeaderView.Leader(link.address(), "node2"));
    await().pollDelay(Duration.ZERO).until(this::readsNeedNoDial);
  }

  private static GateLimits impatient(GateLimits usual) {
    return new GateLimits(
        usual.connections(),
        usual.connectionsPerNode(),
        usual.unauthenticated(),
        usual.unauthenticatedPerAddress(),
        usual.headTimeout(),
        usual.maxBody(),
        usual.bodyTimeout(),
        usual.bodiesInFlight(),
        LEADER_WAIT,
        usual.linger(),
        usual.unauthenticatedTimeout());
  }

  /** Two clients, because each event loop has its own pool. */
  private boolean readsNeedNoDial() throws IOException {
    int before = link.accepted.get();
    return read().status() == 200 && read().status() == 200 && link.accepted.get() == before;
  }

  /** Waits for the gate's close, which pools the connection. Else the next read may overtake it. */
  private Answer read() throws IOException {
    try (Wire wire = follower.connect()) {
      Answer answer = wire.get("/tasks");
      wire.halfClose();
      assertThat(wire.in.read()).isEqualTo(-1);
      return answer;
    }
  }

  @AfterEach
  void close() throws IOException {
    follower.close();
    link.close();
    leader.close();
  }

  @Test
  void a_silent_leader_is_named_and_the_wait_for_it_does_not_begin_again() throws IOException {
    int before = link.accepted.get();
    link.cut = true;

    Answer answer = read();

    assertThat(answer.status()).isEqualTo(503);
    assertThat(answer.text()).contains("cannot reach the leader node2 at ");
    assertThat(link.accepted).as("the probe alone").hasValue(before + 1);
  }

  @Test
  void a_slow_leader_is_waited_for_and_asked_once() throws IOException {
    Semaphore probed = new Semaphore(0);
    leader.server.on(
        "/nodes",
        asked -> {
          probed.acquireUninterruptibly();
          FakeServer.answer(asked, 200, "at last");
        });
    int before = link.closedByDialer.get();

    try (Wire wire = follower.connect()) {
      wire.request("GET", "/nodes");
      await().until(() -> link.closedByDialer.get() > before);
      probed.release(2);

      assertThat(wire.answer().text()).isEqualTo("at last");
    }
    assertThat(leader.server.seen).containsOnlyOnce("GET /nodes");
  }
}
