package dev.waggle.agent.app.logs;

import static dev.waggle.model.task.TaskState.RUNNING;
import static dev.waggle.model.task.TaskState.SHUTDOWN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.adapter.engine.TaskOutput;
import dev.waggle.agent.app.logs.LoggingNode.Line;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.model.stack.DeletedLogs;
import dev.waggle.protocol.logs.LineSink;
import dev.waggle.protocol.logs.LogSearch;
import dev.waggle.protocol.logs.LogSearch.Lines;
import dev.waggle.protocol.logs.LogSelection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeSearchTest {
  private static final Lines ALL = new Lines(0, Lines.NO_END, "", false, 0, 0);

  @TempDir private Path data;
  private LoggingNode node;

  /** Each line's text is its time. */
  private static List<Line> at(int... times) {
    return IntStream.of(times).mapToObj(time -> new Line(time, "t" + time)).toList();
  }

  @BeforeEach
  void start() {
    node = new LoggingNode(data);
    node.remove(node.run(1, "web", SHUTDOWN, at(1, 4, 7)));
    node.remove(node.run(2, "db", SHUTDOWN, at(5, 6)));
    node.run(3, "web", RUNNING, at(2, 3, 17));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void live_and_kept_lines_are_merged_by_time() throws IOException {
    assertThat(node.search())
        .containsExactly(
            "web.1* t1",
            "web.3 t2",
            "web.3 t3",
            "web.1* t4",
            "db.2* t5",
            "db.2* t6",
            "web.1* t7",
            "web.3 t17");
  }

  @Test
  void range_text_and_tail_hold_for_both() throws IOException {
    Lines range = new Lines(LoggingNode.nanos(3), LoggingNode.nanos(5), "", false, 0, 0);
    assertThat(node.search(range, LogSelection.ALL))
        .containsExactly("web.3 t3", "web.1* t4", "db.2* t5");
    assertThat(node.search(new Lines(0, Lines.NO_END, "7", false, 1, 0), LogSelection.ALL))
        .containsExactly("web.3 t3", "web.1* t4", "web.1* t7", "web.3 t17");
    assertThat(node.search(new Lines(0, Lines.NO_END, "t1", false, 0, 0), 1))
        .containsExactly("web.1* t1", "web.3 t17");
    assertThat(node.search(ALL, 1)).containsExactly("db.2* t6", "web.1* t7", "web.3 t17");
    assertThat(node.search(ALL, 0)).isEmpty();
  }

  @Test
  void it_selects_by_stack_service_and_task() throws IOException {
    Optional<String> shop = Optional.of("shop");
    assertThat(
            node.search(
                new LogSearch(Optional.of("blog"), List.of("web"), List.of(), ALL, 1, List.of())))
        .isEmpty();
    assertThat(node.search(new LogSearch(shop, List.of("db"), List.of(), ALL, 1, List.of())))
        .containsExactly("db.2* t6");
    assertThat(
            node.search(
                new LogSearch(
                    shop, List.of(), List.of(TestTasks.id(1).value()), ALL, 1, List.of())))
        .containsExactly("web.1* t7");
  }

  @Test
  void a_node_that_has_missed_a_deletion_shows_none_of_those_lines() throws IOException {
    List<DeletedLogs> deleted = List.of(new DeletedLogs("shop", node.now));
    assertThat(
            node.search(new LogSearch(Optional.of("shop"), List.of(), List.of(), ALL, 1, deleted)))
        .isEmpty();
  }

  @Test
  void without_an_engine_and_with_a_damaged_file_it_finds_the_rest_and_says_so()
      throws IOException {
    node.engineIsDown = true;
    Files.writeString(node.files().getFirst(), "not gzip");
    assertThat(node.search())
        .containsExactlyInAnyOrder(
            "web.1* t1",
            "web.1* t4",
            "web.1* t7",
            "cannot read all lines of db: Not in GZIP format",
            "gets no answer from its engine, so lines of its containers are missing");
  }

  @Test
  void empty_and_longest_lines_come_back_as_they_were() throws IOException {
    List<String> texts = List.of("", "", "ü\r", "x".repeat(LineSink.MAX_BYTES), "", "end");
    node.remove(node.run(4, "odd", SHUTDOWN, texts.stream().map(it -> new Line(9, it)).toList()));
    assertThat(
            node.search(
                new LogSearch(
                    Optional.empty(), List.of("odd"), List.of(), ALL, LogSelection.ALL, List.of())))
        .isEqualTo(texts.stream().map(text -> "odd.4* " + text).toList());
  }

  @Test
  void it_names_the_gap_that_rotation_has_left_also_after_the_task_is_gone() throws IOException {
    node.rotation = Optional.of(new TaskOutput.Rotation(TestTasks.THEN, 300));
    Lines early = new Lines(0, LoggingNode.nanos(10), "lost", false, 0, 0);
    Lines late = new Lines(LoggingNode.nanos(31), Lines.NO_END, "lost", false, 0, 0);
    assertThat(node.search(early, LogSelection.ALL)).isEmpty();

    node.run(4, "api", RUNNING, at(30, 31, 32, 33));
    List<String> warning = node.search(early, LogSelection.ALL);
    assertThat(warning).singleElement().asString().contains("may lack lines of api", "rotates");
    assertThat(node.search(late, LogSelection.ALL)).isEmpty();

    node.remove(node.run(4, "api", SHUTDOWN, at(30, 31, 32, 33)));
    node.restart();
    assertThat(node.search(early, LogSelection.ALL)).isEqualTo(warning);
    assertThat(node.search(ALL, 1)).doesNotContainAnyElementsOf(warning);
  }
}
