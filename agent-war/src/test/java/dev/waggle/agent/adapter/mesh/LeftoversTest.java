package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.mesh.MeshPlan.HostPort;
import dev.waggle.model.id.ClusterId;
import dev.waggle.model.spec.network.PortProtocol;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeftoversTest {
  @Test
  void a_node_names_the_ports_that_nobody_keeps_unless_they_are_its_swarms(@TempDir Path mesh) {
    HeldPorts earlier = new HeldPorts(mesh);
    earlier.reserve(TestTasks.SWARM, Set.of(new HostPort(PortProtocol.SCTP, 8080)), Set.of());
    earlier.release();

    Optional<ClusterId> another = Optional.of(new ClusterId("o".repeat(25)));
    assertThat(LeftoverPorts.advice(mesh, Optional.empty(), () -> true).orElseThrow())
        .contains("8080", "waggle clean");
    assertThat(LeftoverPorts.advice(mesh, another, () -> true)).isPresent();
    assertThat(LeftoverPorts.advice(mesh, another, () -> false)).as("a node keeps them").isEmpty();
    assertThat(LeftoverPorts.advice(mesh, Optional.of(TestTasks.SWARM), () -> true)).isEmpty();

    earlier.unpublishAll();
    assertThat(LeftoverPorts.advice(mesh, another, () -> true)).isEmpty();
  }
}
