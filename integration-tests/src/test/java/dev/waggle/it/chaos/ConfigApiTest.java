package dev.waggle.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.it.container.UnixHttp.Answer;
import dev.waggle.it.linear.Request;
import dev.waggle.it.linear.Response.Outcome;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.LeaderErrors;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfigApiTest {
  private static final Request WRITE = Request.update("a", 1, 2);

  private static Outcome outcome(Request request, int status, String body) {
    return ConfigApi.response(request, new Answer(status, Map.of(), body)).outcome();
  }

  @Test
  void only_an_error_that_says_so_leaves_a_write_open() {
    assertThat(outcome(WRITE, 500, LeaderErrors.DEADLINE.message())).isEqualTo(Outcome.UNKNOWN);
    assertThat(outcome(WRITE, 500, LeaderErrors.NO_LEADER.message())).isEqualTo(Outcome.FAILED);
    assertThat(outcome(WRITE, 500, LeaderErrors.LOST_LEADERSHIP.message()))
        .isEqualTo(Outcome.FAILED);
    assertThat(outcome(Request.list(), 500, LeaderErrors.DEADLINE.message()))
        .isEqualTo(Outcome.FAILED);
  }

  @Test
  void a_refusal_by_the_state_is_a_result() {
    assertThat(outcome(WRITE, 500, Rejection.outOfSequence().message()))
        .isEqualTo(Outcome.CONFLICT);
    assertThat(outcome(WRITE, 404, Rejection.notFound("config", "a").message()))
        .isEqualTo(Outcome.MISSING);
  }

  /** Docker's clients take any 404 for "no such config", and any 409 for a name that is taken. */
  @Test
  void a_refusal_in_other_words_is_checked_too() {
    assertThat(outcome(Request.read("a"), 404, "page not found")).isEqualTo(Outcome.MISSING);
    assertThat(outcome(Request.create("a", 1), 409, "name conflicts")).isEqualTo(Outcome.EXISTS);
  }

  @Test
  void a_success_that_the_model_cannot_express_ends_the_run() {
    String config =
        """
        {"ID":"A","Version":{"Index":1},"Spec":{"Name":"a","Labels":{"value":"1"},"Data":"eA=="}}\
        """;
    assertThat(outcome(Request.read("a"), 200, config)).isEqualTo(Outcome.OK);
    assertThatThrownBy(() -> outcome(Request.read("a"), 200, config.replace("eA==", "")))
        .hasMessageContaining("the data has changed");
    assertThatThrownBy(() -> outcome(Request.list(), 200, "")).hasMessageContaining("no list");
  }
}
