package dev.waggle.manager.adapter.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.reading.history.HistoryCursor;
import dev.waggle.manager.core.reading.history.HistoryPage;
import dev.waggle.manager.core.reading.history.HistoryQuery;
import dev.waggle.manager.core.reading.history.Recording;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.protocol.Epoch;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryResourceTest {
  private static HistoryQuery query(Map<String, String> said) {
    return HistoryResource.query(name -> Optional.ofNullable(said.get(name)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "starting: exec: \"a \\\"hush\": stat a \"hush: no such file|starting: exec: \"…\": stat …: no such file",
        "starting: exec: \"./hush\": stat ./hush: no such file|starting: exec: \"…\": stat …: no such file",
        "preparing: expanding env failed: KEY={{hush}}|preparing: the template in an environment variable cannot be expanded"
      })
  void what_an_old_row_quotes_is_neither_shown_to_a_viewer_nor_found(String stored, String shown) {
    Recording log = new Recording();
    log.put(Clusters.task("web", 1).on("n1"));
    log.rows().replaceAll(row -> row.withFacts(row.facts().withMessage(Optional.of(stored))));
    HistoryResource resource = new HistoryResource(log, log::state);
    Function<String, Optional<String>> search =
        name -> Optional.of("hush").filter(_ -> name.equals("text"));

    assertThat(((HistoryPage) resource.answer(search, true)).rows()).hasSize(1);
    assertThat(((HistoryPage) resource.answer(search, false)).rows()).isEmpty();
    assertThat(
            ((HistoryPage) resource.answer(_ -> Optional.empty(), false))
                .rows()
                .getFirst()
                .facts()
                .message())
        .contains(shown);
  }

  @Test
  void a_search_is_repeated_only_after_an_entry() {
    Recording log = new Recording();
    HistoryResource resource = new HistoryResource(log, log::state);
    Function<String, Optional<String>> said =
        name -> Optional.of("web").filter(_ -> name.equals("text"));
    resource.answer(said, true);
    resource.answer(said, true);
    assertThat(log.reads()).isEqualTo(1);

    log.put(Clusters.service("web"));
    assertThat(((HistoryPage) resource.answer(said, true)).rows()).hasSize(1);
  }

  @Test
  void only_fold_changes_the_rows_and_a_type_keeps_their_tasks() {
    Recording log = new Recording();
    log.put(Clusters.service("web"), Clusters.task("web", 1).on("n1"));
    HistoryResource resource = new HistoryResource(log, log::state);
    Function<Map<String, String>, String> answer =
        said ->
            EngineJson.api()
                .toJson(resource.answer(name -> Optional.ofNullable(said.get(name)), true));

    assertThat(answer.apply(Map.of("text", "web.1")))
        .contains("\"Type\":\"task\"")
        .doesNotContain("Text", "\"service\"");
    assertThat(answer.apply(Map.of("fold", "true", "type", "service")))
        .contains("\"Text\":\"Service web was created\"", "1 task started");
    assertThatThrownBy(() -> answer.apply(Map.of("by", "a".repeat(257))))
        .hasMessageContaining("at most 256");
  }

  @Test
  void nothing_said_asks_for_the_newest_hundred() {
    HistoryQuery query = query(Map.of());
    assertThat(query.limit()).isEqualTo(100);
    assertThat(query.swarm()).isEmpty();
    assertThat(query.before()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "2026-11-24T07:00:00Z, 2026-11-24T07:00:00Z",
    "2026-11-24T08:00:00.123456789+01:00, 2026-11-24T07:00:00.123456Z",
    "1795503600, 2026-11-24T07:00:00Z",
    "1795503600.123456789, 2026-11-24T07:00:00.123456Z"
  })
  void times_are_read_as_people_and_as_docker_events_write_them(String text, Instant time) {
    assertThat(query(Map.of("since", text)).since()).contains(time);
    assertThat(query(Map.of("until", text)).until()).contains(time);
  }

  @Test
  void a_cursor_goes_on_where_an_answer_ended() {
    HistoryCursor cursor = new HistoryCursor(new Epoch(1, "abc"), 7, 2);
    assertThat(query(Map.of("cursor", cursor.text())).before()).contains(cursor);
  }

  @ParameterizedTest
  @CsvSource({
    "since, yesterday",
    "until, 253402300800",
    "since, -1",
    "limit, 0",
    "limit, 1001",
    "limit, ten",
    "cursor, 1.2"
  })
  void what_cannot_be_read_is_named(String parameter, String text) {
    assertThatThrownBy(() -> query(Map.of(parameter, text)))
        .isInstanceOfSatisfying(
            RejectedException.class,
            e ->
                assertThat(e.rejection().message())
                    .isEqualTo("invalid value for " + parameter + ": " + text));
  }
}
