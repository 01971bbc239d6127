package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.ReleasedHost;
import dev.waggle.agent.core.mesh.HostRoutes;
import dev.waggle.agent.core.mesh.MeshPlan;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** An engine's network outlives upgrades and reboots, with the addresses of its bridge. */
class ReleasedBridgesTest {
  @Test
  void a_bridge_of_0_1_loses_its_gateway_address() throws IOException {
    assertThat(deletions("0.1")).containsExactly("address del 10.77.0.1/24 dev wb-6vb4gazvqxg8");
  }

  @Test
  void the_bridges_of_0_6_stay_as_they_are() throws IOException {
    assertThat(deletions("0.6")).isEmpty();
  }

  private static List<String> deletions(String version) throws IOException {
    HostRoutes wanted = HostRoutes.of(MeshPlan.of(ReleasedHost.networks()));
    return wanted.deletionsFrom(
        new HostRoutes(
            KernelRoutes.addresses(new ReleasedHost(version).json("addresses.json"), wanted),
            Set.of()));
  }
}
