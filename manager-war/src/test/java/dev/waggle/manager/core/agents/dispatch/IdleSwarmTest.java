package dev.waggle.manager.core.agents.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.model.object.node.NodeState;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests a large idle swarm, whose heartbeats are queued until the leader's next planned turn. */
class IdleSwarmTest {
  private static final int NODES = 80;
  private static final String ONE = "n7x";

  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1");

  IdleSwarmTest() {
    swarm.joinAtOnce(IntStream.rangeClosed(2, NODES).mapToObj(n -> "n" + n + "x").toList());
    swarm.pass(3);
    swarm.passWithPings(3);
  }

  @Test
  void it_costs_a_turn_a_second_and_no_entry() {
    long turns = swarm.turns();
    long index = swarm.state().appliedIndex();

    swarm.passWithPings(40);

    assertThat(swarm.turns() - turns).isEqualTo(40);
    assertThat(swarm.state().appliedIndex()).isEqualTo(index);
  }

  @Test
  void further_turns_visit_no_nodes() {
    long quiet = swarm.costOf(() -> swarm.passWithPings(1));
    long woken =
        swarm.costOf(() -> {
          for (int i = 0; i < 3; i++) {
            swarm.passQuietly(333);
            swarm.sendHeartbeat(ONE);
          }
        });

    assertThat(woken).isLessThan(quiet * 3 / 2);
  }

  @Test
  void nodes_are_shown_anew_only_when_one_says_something_new() {
    Object shown = swarm.liveStatuses();
    swarm.passWithPings(3);
    assertThat(swarm.liveStatuses()).isSameAs(shown);

    swarm.agent(ONE).remark = Optional.of("its disk is nearly full");
    swarm.passWithPings(2);
    assertThat(swarm.remark(ONE)).isEqualTo("its disk is nearly full");
  }

  @Test
  void silence_counts_from_the_arrival_of_the_last_heartbeat() {
    swarm.passQuietly(100);
    swarm.passWithPings(1);
    swarm.agent(ONE).runs = false;
    swarm.agent(ONE).kernelAnswers = false;

    swarm.passWithPings(4);
    swarm.passQuietly(900);
    assertThat(stateOfOne()).isEqualTo(NodeState.READY);
    swarm.passQuietly(350);
    assertThat(stateOfOne()).isEqualTo(NodeState.DOWN);
  }

  @Test
  void a_patient_agent_gets_fewer_keep_alives_until_the_next_entry() {
    swarm.agent(ONE).timeout = Optional.of(Duration.ofSeconds(8));
    swarm.passWithPings(10);
    assertThat(keepAlivesInSixSeconds(ONE)).isEqualTo(2);
    assertThat(keepAlivesInSixSeconds("n1")).isEqualTo(6);

    swarm.write(_ -> {});
    assertThat(keepAlivesInSixSeconds(ONE)).isEqualTo(6);
  }

  private int keepAlivesInSixSeconds(String node) {
    swarm.agent(node).keepAlives = 0;
    swarm.passWithPings(6);
    return swarm.agent(node).keepAlives;
  }

  private NodeState stateOfOne() {
    return swarm.state().nodes().get(Clusters.nodeId(ONE)).orElseThrow().status().state();
  }
}
