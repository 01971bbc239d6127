package dev.waggle.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.usage.UsageReport;
import dev.waggle.model.usage.Use;
import dev.waggle.protocol.AgentMessage.Heartbeat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeartbeatCodecTest {
  @Test
  void an_unchanged_heartbeat_is_one_byte_also_after_a_sample() {
    HeartbeatCodec codec = new HeartbeatCodec();
    Heartbeat heartbeat = new Heartbeat(1, Optional.empty(), Optional.empty(), List.of());
    codec.write(
        heartbeat.withUsage(
            Optional.of(new UsageReport(Use.of(1, 1), Optional.empty(), Map.of()))));

    assertThat(codec.write(heartbeat)).containsExactly('\n');
  }
}
