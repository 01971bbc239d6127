package dev.waggle.model.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.json.EngineJson;
import dev.waggle.model.stack.StackStatus.Part;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReasonTest {
  private static Part read(String json) {
    return EngineJson.api().fromJson(json.replace('\'', '"'), Part.class);
  }

  private static Part written(String text, Reason... known) {
    return Part.of("s1", "web", Rollout.FAILED, 0, 1, text, Optional.empty(), known);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          no suitable node | [] |
          1 of 1 task keeps failing (3 times): it exited with 0; it runs again | [EXITED] |
          task a1: it exited with 0, but its restart condition is any | [EXITED] |
          task a1: it exited with 0 in place of a task that was running | [] |
          task a1: the health check failed: it exited with 1 | [UNHEALTHY] |
          waits for the first new task to pass a regular health check | [WAITING] |
          waits for db: its run is not complete | [WAITING] |
          waits for db: 0 of 1 tasks run | [WAITING] | db
          waits for db: no task of its new spec runs | [WAITING] | db
          waits for db: its new task has yet to pass a regular health check | [WAITING] | db
          waits for db: update paused: the health check failed | [WAITING, UNHEALTHY] | db
          """)
  void a_quoted_status_gives_the_reasons(String text, String reasons, String awaited) {
    Part part = written(text);

    assertThat(part.reasons()).hasToString(reasons);
    assertThat(part.awaited()).isEqualTo(Optional.ofNullable(awaited));
  }

  @Test
  void the_names_on_the_wire_stay() {
    assertThat(EngineJson.api().toJson(List.of(Reason.values())))
        .isEqualTo(
            "[\"other\",\"overtaken\",\"runs_again\",\"waiting\",\"exited\",\"unhealthy\",\"stopped\",\"node_down\",\"run_failed\",\"node_away\",\"excused\"]");
  }

  @Test
  void a_reason_of_a_later_version_is_read_as_other() {
    assertThat(read("{'Reasons':['new_one','overtaken']}").reasons())
        .containsExactly(Reason.OTHER, Reason.OVERTAKEN);
  }

  @Test
  void a_task_error_cannot_pass_for_the_managers_verdict() {
    String json = EngineJson.api().toJson(written("task a1: killed before the rollout ended"));

    assertThat(read(json).has(Reason.OVERTAKEN)).isFalse();
  }

  @Test
  void the_reasons_are_sent_beside_the_text() {
    String text = "waits for db: 0 of 1 tasks run";
    String json = EngineJson.api().toJson(written(text, Reason.RUNS_AGAIN));

    assertThat(json).contains("\"Reasons\":[\"runs_again\",\"waiting\"],\"Awaited\":\"db\"");
  }
}
