package dev.waggle.agent.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.protocol.NodeFaults;
import java.util.List;
import org.junit.jupiter.api.Test;

class EngineOutageTest {
  private final EngineOutage absence = new EngineOutage();

  private NodeFaults at(long millis) {
    return absence.faults(List.of(), millis);
  }

  @Test
  void the_node_vouches_again_a_second_after_the_engine_has_said_what_runs() {
    assertThat(at(0)).isEqualTo(NodeFaults.NONE);
    absence.onFailure(true);
    absence.onListed(0); // requested before the engine went down
    assertThat(at(5_000)).isEqualTo(new NodeFaults(true, true, List.of()));

    absence.onResponse();
    assertThat(at(9_000)).isEqualTo(new NodeFaults(true, false, List.of()));
    absence.onListed(9_000);
    assertThat(at(9_999).engineAway()).isTrue();
    assertThat(at(10_000)).isEqualTo(NodeFaults.NONE);
  }
}
