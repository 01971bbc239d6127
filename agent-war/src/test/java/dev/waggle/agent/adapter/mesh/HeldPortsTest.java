package dev.waggle.agent.adapter.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.mesh.MeshPlan.HostPort;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class HeldPortsTest {

  @TempDir private Path directory;
  private final int number = FreePorts.inARow(1);
  private final Set<HostPort> published = Set.of(new HostPort(PortProtocol.TCP, number));

  private HeldPorts.Conflicts keptBesideAProgram() throws IOException {
    try (ServerSocket program = new ServerSocket(number, 1, InetAddress.getLoopbackAddress())) {
      HeldPorts.Conflicts taken =
          new HeldPorts(directory).reserve(TestTasks.SWARM, published, Set.of());
      assertThat(taken.troubles()).singleElement().asString().contains("" + program.getLocalPort());
      return taken;
    }
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void the_program_that_has_a_port_is_named() throws IOException {
    assertThat(keptBesideAProgram().troubles()).singleElement().asString().contains("stop java,");
  }

  @Test
  void a_program_that_binds_a_port_during_a_restart_does_not_get_its_clients() throws IOException {
    assertThat(keptBesideAProgram().yielded()).as("it was there first").isEqualTo(published);
    HeldPorts before = new HeldPorts(directory);
    before.reserve(TestTasks.SWARM, published, Set.of());
    before.release();

    assertThat(keptBesideAProgram().yielded()).isEmpty();

    before.unpublishAll();
    assertThat(keptBesideAProgram().yielded()).isEqualTo(published);
  }
}
