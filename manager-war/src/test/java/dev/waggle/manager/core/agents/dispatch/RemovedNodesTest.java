package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.manager.core.agents.dispatch.World.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.NodeFaults;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The leader must forget removed nodes: a term can last months while machines come and go. */
class RemovedNodesTest {
  private static final NodeId MEMBER = node("w1");
  private static final List<NodeId> REMOVED = List.of(node("w2"), node("w3"));

  private final World world = new World().withWorkers("w1");
  private final Sessions sessions = new Sessions();

  @Test
  void their_faults_are_forgotten() {
    DegradedNodes degraded = new DegradedNodes(sessions, new NodeLiveness());
    degraded.onHeartbeat(MEMBER, NodeFaults.NONE, world.now);
    REMOVED.forEach(node -> degraded.onHeartbeat(node, NodeFaults.NONE, world.now));

    degraded.tick(world.state, false, true, world.now);

    assertThat(REMOVED).allMatch(node -> degraded.faults(node).isEmpty());
    assertThat(degraded.faults(MEMBER)).isPresent();
  }

  @Test
  void the_claims_of_their_clones_are_forgotten() {
    sessions.onCloneAttempt(MEMBER, world.now);
    REMOVED.forEach(node -> sessions.onCloneAttempt(node, world.now));

    sessions.forgetRemoved(world.state);

    assertThat(REMOVED).allMatch(node -> sessions.cloneAttemptAt(node).isEmpty());
    assertThat(sessions.cloneAttemptAt(MEMBER)).isPresent();
  }
}
