package dev.waggle.agent.core.usage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.usage.FamilyTime.ProcessTime;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FamilyTimeTest {
  private final FamilyTime time = new FamilyTime();

  private void withChild(boolean orphan) {
    assertThat(
            time.next(
                Map.of(
                    "first",
                    new ProcessTime(0, 0, true),
                    "child",
                    new ProcessTime(100, 0, orphan))))
        .isEqualTo(100);
  }

  private long alone(long own, long reaped) {
    return time.next(Map.of("first", new ProcessTime(own, reaped, true)));
  }

  @Test
  void a_reaped_child_counts_once() {
    withChild(false);
    assertThat(alone(1, 120)).isEqualTo(121);
  }

  @Test
  void a_child_that_is_reaped_during_a_reading_counts_once() {
    withChild(false);
    assertThat(alone(1, 0)).isEqualTo(101);
    assertThat(alone(1, 120)).isEqualTo(121);
  }

  @Test
  void an_orphan_takes_nothing_away() {
    withChild(true);
    assertThat(alone(1, 5)).isEqualTo(106);
  }

  @Test
  void a_child_that_nobody_waits_for_is_not_expected_for_ever() {
    withChild(false);
    alone(0, 0);
    alone(0, 0);
    assertThat(alone(0, 5)).isEqualTo(105);
  }
}
