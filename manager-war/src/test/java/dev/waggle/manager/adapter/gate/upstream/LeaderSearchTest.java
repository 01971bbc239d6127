package dev.waggle.manager.adapter.gate.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.adapter.gate.TestCa;
import dev.waggle.manager.adapter.gate.TestNode;
import dev.waggle.manager.adapter.gate.Wire;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LeaderSearchTest {
  /** The follower waits 4 s for a leader. Without a back-off that would be 40 dials. */
  @Test
  void a_leader_that_refuses_handshakes_is_dialled_less_and_less_often() throws IOException {
    TestCa ca = new TestCa();
    try (TestNode leader = new TestNode("two", TestNode.LONG_TIMEOUTS);
        TestNode follower = new TestNode("one", TestNode.SHORT)) {
      leader.tls = Optional.of(ca.manager("node2"));
      follower.tls = Optional.of(ca.manager("node1"));
      follower.openLocal();
      try (Link link = new Link(leader.openCluster());
          Wire wire = follower.connect()) {
        link.cut = true;
        follower.leaders.other(new LeaderView.Leader(link.address(), "node2"));

        assertThat(wire.get("/tasks").status()).isEqualTo(503);
        assertThat(link.accepted).hasValueBetween(1, 10);
      }
    }
  }
}
