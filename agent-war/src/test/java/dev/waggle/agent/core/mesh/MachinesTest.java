package dev.waggle.agent.core.mesh;

import static dev.waggle.agent.core.localnet.LocalTables.MATE;
import static dev.waggle.agent.core.localnet.LocalTables.node;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.localnet.LocalTables;
import dev.waggle.agent.core.network.DesiredNetworks;
import dev.waggle.agent.core.network.Machine;
import dev.waggle.protocol.network.NetworkTable;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MachinesTest {
  @ParameterizedTest
  @CsvSource({
    "10.8.0.1,10.8.0.1,true",
    "10.8.0.1,10.8.0.2,false",
    "10.8.0.1,127.0.0.1,true",
    "127.0.0.1,127.0.0.2,true",
    "127.0.0.1,10.8.0.2,false"
  })
  void both_network_modes_agree_on_who_shares_this_machine(
      String own, String other, boolean shares) {
    DesiredNetworks desired =
        LocalTables.desired(
            NetworkTable.EMPTY.withNodes(List.of(node(MATE, other), node(TestTasks.NODE, own))));
    Machines machines = new Machines(desired);

    assertThat(Machine.nodes(desired).contains(MATE)).isEqualTo(shares);
    assertThat(machines.isHere(MATE)).isEqualTo(shares);
    assertThat(machines.others()).hasSize(shares ? 0 : 1);
    assertThat(machines.here().address()).isEqualTo(own);
  }
}
