package dev.waggle.up;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.ChecksummedJson;
import dev.waggle.model.spec.network.PortProtocol;
import dev.waggle.protocol.network.MeshPort;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerPortsTest {

  @TempDir private Path data;

  private void publish(IntStream ports) throws IOException {
    List<MeshPort> all = ports.mapToObj(port -> new MeshPort(PortProtocol.TCP, port, 80)).toList();
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    all.forEach(port -> text.writeBytes(ChecksummedJson.toBytes(port)));
    Files.write(
        Files.createDirectories(data.resolve("agent")).resolve("network.json"), text.toByteArray());
  }

  @Test
  void no_port_is_one_that_the_swarm_chooses_for_services() {
    assertThat(IntStream.range(-500, 500).map(random -> ServerPorts.first(data, random)))
        .allMatch(first -> first >= 10_240 && first + 49 < 30_000);
  }

  @Test
  void a_block_with_a_published_port_is_passed_over() throws IOException {
    publish(IntStream.of(10_240, 10_339));

    assertThat(ServerPorts.first(data, 0)).isEqualTo(10_340);
  }

  @Test
  void a_published_range_is_left() throws IOException {
    publish(IntStream.iterate(10_000, port -> port < 30_000, port -> port + 40));

    assertThat(ServerPorts.first(data, 0)).isLessThan(9_950);
  }
}
