package dev.waggle.it.golden;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Corrupts recordings one change at a time. No mask or allowlist may hide the change. */
class JudgeTest {
  private final Judge judge = new Judge();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          03/01 | "status":201                 | "status":200
          03/01 | "exit_code":0                | "exit_code":1
          03/01 | "stderr":""                  | "stderr":"a warning"
          03/01 | "Ostype":"linux",            | ''
          03/01 | application/json             | application/json;charset=UTF-8
          03/01 | "ID":                        | "Id":
          03/01 | ww2xzxhmz6gb0enpxhw91l8jl    | ww2xzxhmz6gb0enpxhw91l8j
          03/02 | 5/5                          | 4/5
          03/02 | "Replicas":5                 | "Replicas":4
          03/03 | "Slot":2                     | "Slot":"2"
          03/03 | "Slot":2                     | "Slot":2.0
          03/03 | "Labels":{}                  | "Labels":null
          03/03 | "Slot":2                     | "Slot":2,"More":1
          03/03 | Running less                 | Failed less
          03/06 | 3 out of 3                   | 2 out of 3
          03/22 | "Name":"web4"                | "Name":"other"
          03/32 | rec1                         | rec2
          02/01 | Reachable                    | Unreachable
          02/19 | Managers: 3                  | Managers: 2
          07/01 | out 1                        | out 2
          14/07 | out of sequence              | out of order
          15/14 | "raised":null                | "raised":"KeyError"
          10/13 | "Scope":"swarm"              | "Scope":1
          """)
  void a_spoiled_answer_is_an_unlisted_difference(String call, String right, String wrong)
      throws IOException {
    JsonNode docker = recorded(call);
    JsonNode spoiled = Calls.JSON.readTree(docker.toString().replace(right, wrong));

    assertThat(verdict(docker, docker).holds()).isTrue();
    assertThat(verdict(docker, spoiled).unlisted()).isNotEmpty();
  }

  @Test
  void a_listed_difference_passes_and_does_not_hold() {
    JsonNode docker = recorded("08/44");

    Judge.Verdict verdict =
        verdict(docker, Calls.rewritten(docker, text -> text.replace("failure", "failure: 5 s")));

    assertThat(verdict.unlisted()).isEmpty();
    assertThat(verdict.holds()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"13/11", "16/03", "16/05", "16/06", "16/70", "17/10"})
  void the_warning_of_a_bare_quorum_is_listed(String call) throws IOException {
    String warning = "\"WARNING: 2 of 3 managers answer (missing: rec1): one more failure\"";
    JsonNode docker = recorded(call);
    String warned =
        docker
            .toString()
            .replace("\"Warnings\":null", "\"Warnings\":[" + warning + "]")
            .replace("\"Managers\":3", "\"Managers\":3,\"Warnings\":[" + warning + "]")
            .replace("\"stderr\":\"\"", "\"stderr\":" + warning);

    Judge.Verdict verdict = verdict(docker, Calls.JSON.readTree(warned));

    assertThat(verdict.unlisted()).isEmpty();
    assertThat(verdict.holds()).isFalse();
  }

  @Test
  void a_canned_answer_has_neither_the_names_nor_the_counts_of_the_seed() {
    JsonNode canned = recorded("05/01");
    Disguise disguise = new Disguise(1);

    assertThat(verdict(Calls.rewritten(canned, disguise::words), canned).unlisted()).isNotEmpty();
    assertThat(verdict(disguise.replicas(canned, 7, 8, 9), canned).unlisted()).isNotEmpty();
  }

  private Judge.Verdict verdict(JsonNode docker, JsonNode waggle) {
    return judge.on(new Transcript.Pair(docker.get("name").asText(), 1, docker, waggle));
  }

  private static JsonNode recorded(String number) {
    return Calls.recorded(
        Calls.names().stream()
            .filter(name -> Calls.number(name).equals(number))
            .findFirst()
            .orElseThrow());
  }
}
