package dev.waggle.cli.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.cli.command.Failure;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class NodeWaitTest {
  private static final Duration STILL = Duration.ofMillis(500);

  private final AtomicInteger checks = new AtomicInteger();

  @Test
  void it_waits_as_long_as_the_nodes_work() throws Exception {
    new NodeWait(STILL, checks::get, _ -> {}).until(() -> missing(10, "an answer"));
    assertThat(checks).hasValue(10);
  }

  @Test
  void it_waits_as_long_as_what_is_missing_changes() throws Exception {
    NodeWait idle = new NodeWait(STILL, () -> 0, _ -> {});
    idle.until(() -> missing(10, checks + " more"));
    assertThat(checks).hasValue(10);
  }

  @Test
  void no_answer_is_waited_for_too() throws Exception {
    new NodeWait(STILL, () -> 0, _ -> {})
        .until(() -> {
          if (missing(2, "x").isEmpty()) {
            return "";
          }
          throw new Failure(1, "no answer in time", true);
        });
    assertThat(checks).hasValue(2);
  }

  @Test
  void it_gives_up_when_nothing_moves_and_says_what_is_missing() {
    NodeWait idle = new NodeWait(STILL, () -> 0, _ -> {});
    assertThatThrownBy(() -> idle.until(() -> "a leader"))
        .isInstanceOf(Failure.class)
        .hasMessageContaining("a leader");
  }

  private String missing(int enough, String what) {
    return checks.incrementAndGet() >= enough ? "" : what;
  }
}
