package dev.waggle.manager.core.reading.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.model.spec.Resources;
import org.junit.jupiter.api.Test;

class ResourceKindTest {
  @Test
  void what_is_free_never_reads_like_a_need_that_is_larger() {
    long needed = 2L << 30;

    assertThat(
            ResourceKind.MEMORY.shortageText(Resources.of(0, needed - 1), Resources.of(0, needed)))
        .isEqualTo("1.9 GB of memory free, 2 GB needed");
  }
}
