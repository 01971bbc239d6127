package dev.waggle.manager.core.reading.history.rewind;

import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.taskId;
import static dev.waggle.model.task.TaskState.RUNNING;
import static dev.waggle.model.task.TaskState.SHUTDOWN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.reading.console.ViewKind;
import dev.waggle.manager.core.reading.console.ViewQuery;
import dev.waggle.manager.core.reading.console.Views;
import dev.waggle.manager.core.reading.health.RuntimeFacts;
import dev.waggle.manager.core.reading.history.EntryLog;
import dev.waggle.manager.core.reading.history.HistoryRow;
import dev.waggle.manager.core.reading.history.Recording;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.object.Secret;
import dev.waggle.model.object.Task;
import java.time.Instant;
import java.util.Iterator;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PastTest {
  private final Recording log = new Recording();
  private final Instant then;

  PastTest() {
    log.put(node("n1"), node("n2"));
    log.put(
        service("web").replicas(2).image("web:1"),
        task("web", 1).named("a").on("n1"),
        task("web", 2).named("b").on("n2"));
    log.put(service("other").replicas(0));
    then = log.now();
  }

  private Past at(Instant at) {
    return Past.of(Traces.read(log.state(), at, log.newestFirst())).orThrow();
  }

  private static String view(ClusterState state, String name) {
    return EngineJson.api()
        .toJson(new Views(state, RuntimeFacts.NONE).answer(ViewQuery.parse(name, Map.of())).rows());
  }

  @Test
  void replicas_and_image_are_those_of_then_and_other_changes_are_named() {
    log.put(service("web").replicas(3).image("web:2").specVersion(7), task("web", 3).on("n1"));
    log.put(
        service("web").replicas(5).image("web:3").specVersion(8).constraints("node.role==worker"),
        service("new"));

    Past past = at(then);

    assertThat(view(past.state(), "services"))
        .contains("\"2 of 2\"", "web:1")
        .doesNotContain("new", "web:3");
    assertThat(past.state().tasks().size()).isEqualTo(2);
    assertThat(past.unknown()).singleElement().asString().endsWith("web (placement).");
  }

  @Test
  void a_removed_service_is_there_with_its_tasks_and_a_removed_node_with_its_name() {
    log.entry(draft ->
        log.state()
            .objects()
            .filter(object -> !object.key().equals(nodeId("n1").value()))
            .forEach(draft::remove));

    Past past = at(then);

    assertThat(view(past.state(), "services")).contains("\"2 of 2\"", "web:1", "\"ok\"");
    assertThat(view(past.state(), "tasks")).contains("web.2", "\"n2\"", "web:1");
    assertThat(past.unknown())
        .singleElement()
        .asString()
        .endsWith("node n2, service other, service web.");
    Stream.of(ViewKind.values())
        .filter(kind -> kind != ViewKind.NETWORK)
        .forEach(kind -> view(past.state(), kind.path().replace("{id}", "web")));
  }

  @Test
  void a_node_is_down_only_while_it_was() {
    log.put(node("n2").down().message("no heartbeat"));
    Instant down = log.now();
    log.put(node("n2").drained());

    assertThat(view(at(then).state(), "nodes")).doesNotContain("Down", "drain");
    assertThat(view(at(down).state(), "nodes"))
        .contains("Down", "no heartbeat")
        .doesNotContain("drain");
    assertThat(view(at(log.now()).state(), "nodes")).isEqualTo(view(log.state(), "nodes"));
  }

  @Test
  void a_task_whose_rows_are_long_gone_is_there() {
    log.rows().removeIf(row -> row.at().isBefore(then));
    log.put(task("web", 2).named("b").on("n2").observed(SHUTDOWN).desired(SHUTDOWN));

    Past past = at(then);

    assertThat(past.state().tasks().stream())
        .extracting(Task::state)
        .containsExactly(RUNNING, RUNNING);
    assertThat(past.state().tasks().get(taskId("b")).orElseThrow().desiredState())
        .isEqualTo(RUNNING);
    assertThat(past.unknown())
        .singleElement()
        .asString()
        .contains("inferred")
        .endsWith("task web.2.");
  }

  @Test
  void a_secret_that_was_replaced_since_has_its_name() {
    log.secret("old");
    Instant before = log.now();
    log.secret("new");

    assertThat(at(before).state().secretNamed("db").map(Secret::key)).contains(Clusters.id("old"));
  }

  @Test
  void a_gap_since_then_is_said() {
    log.pass(5);
    log.rows().add(HistoryRow.gap(Recording.LINE, 4, 8, "are missing", log.now()));

    assertThat(at(then).unknown()).singleElement().asString().contains("has missed changes");
    assertThat(at(log.now()).unknown()).isEmpty();
  }

  @Test
  void a_moment_before_the_first_row_is_refused() {
    assertThatThrownBy(() -> at(EntryLog.START))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("begins at 2026-11-24T07:00:01Z");
  }

  @Test
  void it_reads_no_further_than_it_must_and_no_more_than_its_limit() {
    log.put(service("other").replicas(1));
    Iterator<HistoryRow> rows = log.newestFirst();
    Traces.read(log.state(), then, rows);
    assertThat(rows.next().type()).isEqualTo("task");

    Iterator<HistoryRow> endless = Stream.generate(() -> log.rows().getFirst()).iterator();
    assertThatThrownBy(() -> Past.of(Traces.read(log.state(), EntryLog.START, endless)).orThrow())
        .hasMessageContaining("more than 200000 changes");
  }
}
