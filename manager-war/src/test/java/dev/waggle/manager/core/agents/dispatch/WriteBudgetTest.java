package dev.waggle.manager.core.agents.dispatch;

import static dev.waggle.manager.core.Clusters.WALL_CLOCK;
import static dev.waggle.manager.core.Clusters.nodeId;
import static dev.waggle.testing.NetworkFixtures.on;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.NetworkedSwarm;
import dev.waggle.manager.core.agents.dispatch.WriteBudget.Cost;
import dev.waggle.manager.core.state.decision.Verdict;
import dev.waggle.model.object.Task;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import dev.waggle.protocol.TaskStatusUpdate;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WriteBudgetTest {
  private static final Verdict<Integer> SPENT = Verdict.refused(WriteBudget.EXHAUSTED);

  private final NetworkedSwarm swarm = new NetworkedSwarm().with("n1");

  private static TaskStatusUpdate says(Task task, TaskState state, String text) {
    return new TaskStatusUpdate(task.id(), TaskStatus.of(WALL_CLOCK, state, text));
  }

  /** Exhausts the write budget with one report of many different status texts. */
  private void exhaust(Task task) {
    List<TaskStatusUpdate> texts =
        IntStream.range(0, WriteBudget.BURST)
            .mapToObj(i -> says(task, TaskState.PREPARING, "text " + i))
            .toList();
    assertThat(swarm.reportStatuses("n1", texts)).isEqualTo(SPENT);
  }

  private List<Task> tasks(int replicas) {
    swarm.create(on("web", replicas));
    return swarm.tasks("web");
  }

  @Test
  void new_texts_and_empty_reports_are_written_at_the_budgets_pace() {
    Task task = tasks(1).getFirst();
    exhaust(task);
    swarm.pass(1);
    long index = swarm.state().appliedIndex();
    for (int i = 0; i < 50; i++) {
      swarm.reportStatuses("n1", List.of(says(task, TaskState.PREPARING, "more " + i)));
      swarm.reportStatuses("n1", List.of());
    }

    assertThat(swarm.state().appliedIndex() - index).isBetween(1L, (long) WriteBudget.PER_SECOND);
  }

  @Test
  void steps_never_wait_and_what_is_left_out_is_not_acknowledged() {
    List<Task> tasks = tasks(4);
    exhaust(tasks.get(0));
    List<TaskStatusUpdate> report =
        List.of(
            says(tasks.get(0), TaskState.PREPARING, "last"),
            says(tasks.get(1), TaskState.RUNNING, "started"));

    assertThat(swarm.reportStatuses("n1", report)).isEqualTo(SPENT);
    assertThat(swarm.tasks("web").get(1).state()).isEqualTo(TaskState.RUNNING);

    swarm.pass(1);
    assertThat(swarm.reportStatuses("n1", report)).isEqualTo(Verdict.accepted(1));
    assertThat(swarm.tasks("web").get(0).status().message()).contains("last");
  }

  @Test
  void hundreds_of_tasks_start_and_fail_at_once_with_a_new_text_at_each_step() {
    List<Task> all = tasks(201);
    exhaust(all.getFirst());
    swarm.pass(1);
    List<Task> tasks = all.subList(1, all.size());
    for (TaskState state :
        List.of(
            TaskState.ACCEPTED,
            TaskState.PREPARING,
            TaskState.STARTING,
            TaskState.RUNNING,
            TaskState.FAILED)) {
      for (String text : List.of("first", "second")) {
        assertThat(
                swarm.reportStatuses(
                    "n1", tasks.stream().map(task -> says(task, state, text)).toList()))
            .isEqualTo(Verdict.accepted(200));
      }
    }
  }

  @Test
  void reports_on_networks_wait_and_the_newest_is_written() {
    exhaust(tasks(1).getFirst());
    long index = swarm.state().appliedIndex();
    IntStream.range(1_400, 1_420).forEach(mtu -> swarm.reports("n1", said -> said.withMtu(mtu)));
    assertThat(swarm.state().appliedIndex()).isEqualTo(index);

    swarm.pass(1);
    assertThat(swarm.agent("n1").table.networks().getFirst().mtu()).isEqualTo(1_419 - 50);
  }

  @Test
  void a_reserve_is_left_for_sessions_and_renewals_and_other_nodes_have_their_own() {
    exhaust(tasks(1).getFirst());
    swarm.with("n2");

    assertThat(granted("n1", Cost.CHANGE)).isZero();
    assertThat(granted("n1", Cost.RENEWAL)).isEqualTo(5);
    assertThat(granted("n2", Cost.RENEWAL)).isEqualTo(20);
  }

  @Test
  void nodes_that_the_state_lacks_share_one_budget() {
    WriteBudget budget = new WriteBudget();

    assertThat(
            IntStream.range(0, 2 * WriteBudget.BURST)
                .filter(i -> budget.spend(swarm.state(), nodeId("x" + i + "x"), Cost.SESSION, 0))
                .count())
        .isEqualTo(WriteBudget.BURST);
  }

  private long granted(String node, Cost cost) {
    return IntStream.range(0, 20).filter(_ -> !swarm.submitNoOp(node, cost).equals(SPENT)).count();
  }
}
