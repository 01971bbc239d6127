package dev.waggle.manager.adapter.rest.console;

import static dev.waggle.manager.core.Clusters.service;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.reading.history.EntryLog;
import dev.waggle.manager.core.reading.history.HistoryReader;
import dev.waggle.manager.core.reading.history.Recording;
import dev.waggle.manager.core.state.decision.RejectedException;
import java.lang.reflect.Proxy;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PastViewsTest {
  private final Recording log = new Recording();
  private final PastViews views = new PastViews(log, InstantSource.fixed(EntryLog.START));

  PastViewsTest() {
    log.put(service("web").replicas(2));
    log.put(service("web").replicas(3));
  }

  private String answer(String path, String at) {
    return EngineJson.api().toJson(views.answer(log.state(), path, Map.of("at", List.of(at))));
  }

  @Test
  void the_answer_is_the_views_with_the_moment() {
    assertThat(answer("services/web", "2026-11-24T08:00:01.5+01:00"))
        .contains("\"Replicas\":2", "\"Past\":{\"At\":\"2026-11-24T07:00:01.5Z\",\"Unknown\":[]}");
  }

  @Test
  void a_moment_is_read_once_unless_entries_may_still_fall_before_it() {
    answer("services", "2026-11-24T07:00:01Z");
    log.put(service("web").replicas(4));
    answer("nodes", "2026-11-24T07:00:01Z");
    assertThat(log.reads()).isEqualTo(1);

    assertThat(answer("services", "2026-11-24T07:01:00Z")).contains("\"Replicas\":4");
    log.put(service("web").replicas(5));
    assertThat(answer("services", "2026-11-24T07:01:00Z")).contains("\"Replicas\":5");
  }

  @Test
  void beyond_a_few_waiters_a_request_is_refused_and_holds_no_thread() {
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    HistoryReader slow =
        (HistoryReader)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {HistoryReader.class},
                (_, method, arguments) -> release.join() ? method.invoke(log, arguments) : null);
    PastViews busy = new PastViews(slow, InstantSource.fixed(EntryLog.START));
    Map<String, List<String>> at = Map.of("at", List.of("2026-11-24T07:00:01Z"));
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<CompletableFuture<Map<String, Object>>> requests =
          Stream.generate(() ->
                  CompletableFuture.supplyAsync(
                      () -> busy.answer(log.state(), "nodes", at), threads))
              .limit(20)
              .toList();
      await().until(() -> requests.stream().filter(CompletableFuture::isDone).count() >= 12);
      release.complete(true);

      await().until(() -> requests.stream().allMatch(CompletableFuture::isDone));
      assertThat(requests).filteredOn(CompletableFuture::isCompletedExceptionally).hasSize(12);
    } finally {
      release.complete(true);
      threads.shutdown();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "services, '', give the parameter at",
    "services, noon, invalid value for at: noon",
    "services, 2026-11-24T08:00:00Z, is in the future",
    "services, 0, begins at 2026-11-24T07:00:01Z",
    "services/db, 2026-11-24T07:00:01Z, db not found"
  })
  void what_cannot_be_shown_is_refused(String path, String at, String message) {
    assertThatThrownBy(() -> answer(path, at))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining(message);
  }
}
