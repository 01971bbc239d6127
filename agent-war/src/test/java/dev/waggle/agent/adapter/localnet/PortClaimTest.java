package dev.waggle.agent.adapter.localnet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.agent.core.localnet.Forwarding.ListenPort;
import dev.waggle.model.spec.network.PortProtocol;
import java.io.IOException;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PortClaimTest {
  private final List<DatagramChannel> claims = new ArrayList<>();

  @AfterEach
  void release() {
    claims.forEach(claim -> SelectorHandler.close(claim));
  }

  @Test
  void each_port_can_be_claimed_once_whatever_its_last_byte() throws IOException {
    for (PortProtocol protocol : List.of(PortProtocol.TCP, PortProtocol.UDP)) {
      for (int number = 255; number <= 512; number++) {
        ListenPort port = new ListenPort(TestTasks.SWARM, protocol, Loopback.HERE, number);
        Optional<DatagramChannel> claim = PortClaim.tryClaim(port);
        assertThat(claim).as("%s", port).isPresent().hasValueSatisfying(claims::add);
        assertThat(PortClaim.tryClaim(port)).as("%s again", port).isEmpty();
      }
    }
  }
}
