package dev.waggle.json;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.protocol.AgentMessage;
import dev.waggle.protocol.ManagerMessage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MessageCodecPropertyTest {
  private static final int SEEDS = 60;

  @ParameterizedTest
  @ValueSource(classes = {AgentMessage.class, ManagerMessage.class})
  void every_message_is_read_back_and_keeps_its_size_bound(Class<Object> type) {
    EngineJson codec = EngineJson.log();
    for (long seed = 0; seed < SEEDS; seed++) {
      Object value = new RandomValues(seed).of(type);
      byte[] cbor = codec.toCbor(value, type);
      byte[] json = codec.toJsonBytes(value, type);
      assertThat(codec.fromCbor(cbor, type)).as("seed " + seed).isEqualTo(value);
      assertThat(codec.fromJson(json, type)).as("seed " + seed).isEqualTo(value);
      assertThat(codec.cborBound(value, type))
          .as("seed " + seed)
          .isGreaterThanOrEqualTo(codec.cborLength(value, type));
    }
  }
}
