package dev.waggle.agent.core.network;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.protocol.network.NetworkTable;
import org.junit.jupiter.api.Test;

class FailedNetworksTest {
  @Test
  void one_that_has_left_the_table_is_remembered_for_a_while() {
    FailedNetworks networks = new FailedNetworks();
    networks.recordFailure(Shop.FRONT.id(), 0);
    networks.clearWorking(Shop.desired(1, NetworkTable.EMPTY));

    assertThat(networks.recentFailures(FailedNetworks.RETENTION.toNanos()))
        .containsExactly(Shop.FRONT.id());
    assertThat(networks.recentFailures(FailedNetworks.RETENTION.toNanos() + 1)).isEmpty();
  }
}
