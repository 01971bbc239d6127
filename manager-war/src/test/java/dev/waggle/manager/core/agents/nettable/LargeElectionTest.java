package dev.waggle.manager.core.agents.nettable;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.state.slot.NodeConditions;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** 900 nodes have 18 s to find a new leader, which is more than a node may lag. */
@Tag("long")
class LargeElectionTest {
  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1");

  @Test
  void no_node_is_suspect_while_it_may_still_look_for_the_leader() {
    swarm.joinAtOnce(IntStream.rangeClosed(2, 900).mapToObj(n -> "n" + n + "x").toList());
    swarm.pass(3);
    swarm.agent("n2x").runs = false;
    swarm.agent("n3x").runs = false;
    swarm.newLeader();
    swarm.pass(16);
    assertThat(suspect()).isZero();

    swarm.agent("n2x").runs = true;
    swarm.pass(4);
    assertThat(suspect()).as("the one that stays away").isOne();
  }

  private long suspect() {
    return swarm.state().nodes().stream().filter(NodeConditions::isSuspect).count();
  }
}
