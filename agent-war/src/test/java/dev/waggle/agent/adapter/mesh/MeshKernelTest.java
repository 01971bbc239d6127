package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.network.Devices;
import dev.waggle.agent.core.network.Shop;
import dev.waggle.protocol.network.NetworkRow;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class MeshKernelTest {
  @Test
  void a_failed_step_counts_only_while_all_planned_bridges_exist() {
    List<NetworkRow> planned = List.of(Shop.INGRESS, Shop.FRONT);
    String ingress = Devices.bridge(Shop.INGRESS.id());
    String front = Devices.bridge(Shop.FRONT.id());
    assertThat(MeshKernel.hasBridges(planned, Set.of(ingress, front))).isTrue();
    assertThat(MeshKernel.hasBridges(planned, Set.of(ingress))).isFalse();
  }
}
