package dev.waggle.manager.core.rules.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class WaitTest {
  private final Wait wait = Wait.of("the update waits for its window", "Open it.", "Or roll back.");

  @Test
  void one_text_serves_as_a_sentence_and_as_a_clause() {
    assertThat(wait.sentence()).contains("The update waits for its window");
    assertThat(wait.progressText()).contains("the update waits for its window");
  }

  @Test
  void the_deploy_prints_the_remedies() {
    assertThat(wait.rolloutLine(Optional.empty()))
        .contains("the update waits for its window. Open it. Or roll back.");
  }

  @Test
  void a_pending_task_hides_only_a_wait_that_does_not_precede_it() {
    Optional<String> pending = Optional.of("no suitable node");

    assertThat(wait.rolloutLine(pending))
        .contains("the update waits for its window: no suitable node. Open it. Or roll back.");
    assertThat(wait.withPrecedesTasks(false).rolloutLine(pending)).isEmpty();
  }
}
