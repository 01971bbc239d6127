package dev.waggle.agent.core.session;

import static dev.waggle.agent.core.TestTasks.THEN;
import static dev.waggle.agent.core.TestTasks.id;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.node.NodeTasks;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.AgentMessage.Statuses;
import dev.waggle.protocol.TaskStatusUpdate;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Covers each row of the table in {@link StatusReporter}'s Javadoc. */
class StatusReporterTest {
  private static final TaskStatus STATUS = TaskStatus.of(THEN, TaskState.PREPARING, "preparing");
  private static final Statuses ALL = new Statuses(true, List.of());

  private final NodeTasks tasks = new NodeTasks(Optional.empty(), List.of());
  private final StatusReporter reporter = new StatusReporter();

  private void toldAll() {
    reporter.onSessionOpened(0);
    reporter.next(tasks, 0).ifPresent(sent -> reporter.onResult(sent, true, 0));
  }

  @Test
  void nothing_is_told_without_a_session() {
    tasks.outbox().put(id(1), STATUS, 0);
    assertThat(reporter.next(tasks, 100)).isEmpty();
    toldAll();
    reporter.onSessionEnded();
    assertThat(reporter.next(tasks, 100)).isEmpty();
  }

  @Test
  void a_session_begins_with_all_tasks_told_again_until_that_is_taken() {
    reporter.onSessionOpened(100);
    Statuses first = reporter.next(tasks, 100).orElseThrow();
    assertThat(first).isEqualTo(ALL);
    assertThat(reporter.next(tasks, 100)).as("one at a time").isEmpty();
    reporter.onResult(first, false, 100);
    assertThat(reporter.dueMillis(tasks.outbox())).hasValue(300);
    assertThat(reporter.next(tasks, 299)).isEmpty();
    Statuses again = reporter.next(tasks, 300).orElseThrow();
    assertThat(again).isEqualTo(ALL);
    reporter.onResult(again, true, 300);
    assertThat(reporter.dueMillis(tasks.outbox())).isEmpty();
  }

  @Test
  void the_answer_to_a_report_of_an_earlier_session_is_not_taken_for_the_present_ones() {
    reporter.onSessionOpened(0);
    Statuses earlier = reporter.next(tasks, 0).orElseThrow();
    reporter.onSessionEnded();
    reporter.onSessionOpened(100);
    assertThat(reporter.next(tasks, 100)).contains(earlier);
    reporter.onResult(earlier, false, 100);
    assertThat(reporter.next(tasks, 1_000)).as("one is under way").isEmpty();
  }

  @Test
  void a_status_is_told_when_it_is_due_with_those_that_are_not() {
    toldAll();
    tasks.outbox().put(id(1), STATUS, 500);
    tasks.outbox().put(id(2), STATUS, 900);
    assertThat(reporter.next(tasks, 499)).isEmpty();
    assertThat(reporter.next(tasks, 500).map(Statuses::updates))
        .contains(
            List.of(new TaskStatusUpdate(id(1), STATUS), new TaskStatusUpdate(id(2), STATUS)));
  }
}
