package dev.waggle.manager.core.reading.console;

import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.reading.console.Viewing.MB;
import static dev.waggle.manager.core.reading.console.Viewing.query;
import static dev.waggle.manager.core.reading.console.Viewing.view;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parameters, pages, and the size of answers. */
class ViewQueryTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          services?limit=501       | BAD_PARAMETER | invalid value for limit: 501: use a number from 1 to 500
          services?page=0          | BAD_PARAMETER | invalid value for page
          services?page=9999999999 | BAD_PARAMETER | invalid value for page
          tasks?slot=-1            | BAD_PARAMETER | invalid value for slot
          services?sort=cpu        | BAD_PARAMETER | use one of name, state, running, image, changed
          services?state=red       | BAD_PARAMETER | invalid value for state
          services?filter=x        | BAD_PARAMETER | unknown parameter filter
          services?q=a&q=b         | BAD_PARAMETER | parameter q is repeated
          volumes                  | NOT_FOUND     | view volumes not found
          nodes/n1                 | NOT_FOUND     | view nodes/n1 not found
          services/db              | NOT_FOUND     | service db not found
          tasks?node=n2            | NOT_FOUND     | node n2 not found
          """)
  void a_wrong_question_is_refused(String address, Rejection.EngineKind kind, String message) {
    assertThatThrownBy(() -> view(clusterWith(node("n1")), address, ViewAnswer.class))
        .hasMessageContaining(message)
        .isInstanceOfSatisfying(
            RejectedException.class,
            e -> assertThat(((Rejection.ByEngine) e.rejection()).kind()).isEqualTo(kind));
  }

  @Test
  void pages_keep_their_order_and_one_beyond_the_end_is_the_last() {
    ClusterState state =
        clusterWith(
            Stream.of("e", "a", "d", "c", "b").map(name -> service(name).replicas(0)).toList());

    assertThat(query("services?q=&page=")).isEqualTo(query("services"));
    assertThat(view(state, "services?sort=state&limit=2&page=2", ServicesView.class).rows())
        .extracting(ServicesView.Row::name)
        .containsExactly("c", "d");
    assertThat(view(state, "services?sort=-name&limit=2", ServicesView.class).rows())
        .extracting(ServicesView.Row::name)
        .containsExactly("e", "d");
    assertThat(view(state, "services?limit=2&page=2147483647", ServicesView.class).window())
        .isEqualTo(new Window(5, 5, 3, 3, 2, 5, 5));
    assertThat(view(state, "services?q=x", ServicesView.class).window())
        .isEqualTo(new Window(0, 5, 1, 1, 100, 0, 0));
  }

  @Test
  void answers_stay_small_with_ten_thousand_tasks_on_a_thousand_nodes() {
    List<Clusters.Part> parts = new ArrayList<>();
    IntStream.range(0, 1_000).forEach(n -> parts.add(node("worker" + n + "x")));
    for (int s = 0; s < 200; s++) {
      String name = "shopservice" + s + "x";
      parts.add(
          service(name)
              .replicas(50)
              .image("registry.example.com/shop/" + name + ":2.1.0")
              .reserve(0, s < 100 ? 9_000 * MB : MB));
      for (int slot = 1; slot <= 50; slot++) {
        Task pending = task(name, slot).observed(TaskState.PENDING).build();
        parts.add(
            s < 100
                ? () -> Stream.of(pending.withStatus(pending.status().withErr("no suitable node")))
                : task(name, slot).on("worker" + (s + slot) % 100 + "x"));
      }
    }
    Views views = new Views(clusterWith(parts), RuntimeFacts.NONE);

    for (String address :
        List.of(
            "overview?q=worker1",
            "services?sort=state",
            "services/shopservice0x",
            "tasks?state=warn",
            "nodes?sort=memory")) {
      ViewAnswer answer = views.answer(query(address));
      assertThat(answer.rows().size()).as(address).isGreaterThanOrEqualTo(50);
      assertThat(answer.frame().counts().tasks()).isEqualTo(10_000);
      assertThat(EngineJson.api().toJsonBytes(answer).length).as(address).isLessThan(64 * 1_024);
    }
  }
}
