package dev.waggle.manager.adapter.gate.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class GateLimitsTest {
  @Test
  void a_larger_heap_has_places_for_more_nodes_each_of_which_holds_three() {
    assertThat(GateLimits.connections(192L << 20)).isEqualTo(2_000);
    assertThat(GateLimits.connections(1L << 30)).isBetween(3 * 2_000, 3 * 3_000);
  }
}
