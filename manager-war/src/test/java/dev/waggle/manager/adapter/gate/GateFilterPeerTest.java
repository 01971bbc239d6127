package dev.waggle.manager.adapter.gate;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GateFilterPeerTest {
  @Test
  void the_secret_counts_only_from_this_machine() {
    assertThat(GateFilter.isThisMachine("127.0.0.1", "127.0.0.2")).isTrue();
    assertThat(GateFilter.isThisMachine("192.0.2.1", "192.0.2.1")).isTrue();
    assertThat(GateFilter.isThisMachine("192.0.2.7", "192.0.2.1")).isFalse();
  }
}
