package dev.waggle.manager.core.deciders.reap;

import static dev.waggle.manager.core.Clusters.at;
import static dev.waggle.manager.core.Clusters.cluster;
import static dev.waggle.manager.core.Clusters.clusterWith;
import static dev.waggle.manager.core.Clusters.decided;
import static dev.waggle.manager.core.Clusters.node;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters.Part;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.state.Applied;
import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.manager.core.state.StateReducer;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.TaskState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HistoryTrimmerTest {
  /** Returns a state with one slot that has {@code failures} failed tasks and a running one. */
  private static ClusterState looping(ServiceFixture web, int failures) {
    List<Part> parts = new ArrayList<>(List.of(cluster().historyLimit(-1), node("n1"), web));
    for (int n = 1; n <= failures; n++) {
      parts.add(
          task("web", 1)
              .named("t" + n + "x")
              .on("n1")
              .observed(TaskState.FAILED)
              .desired(TaskState.SHUTDOWN)
              .createdAt(n));
    }
    parts.add(task("web", 1).on("n1").createdAt(failures + 1));
    return clusterWith(parts);
  }

  private static List<Long> left(ClusterState state, long maxObjects) {
    return decided(new HistoryTrimmer(maxObjects), state, at(9_000)).state().tasks().stream()
        .map(task -> task.bookkeeping().createdAtMillis())
        .sorted()
        .toList();
  }

  @Test
  void the_oldest_go_until_a_tenth_is_free() {
    ClusterState state = looping(service("web"), 20);
    assertThat(left(state, Long.MAX_VALUE)).hasSize(21);
    assertThat(left(state, 10)).hasSize(8).startsWith(14L);
    assertThat(left(state, 1)).containsExactly(21L);
  }

  @Test
  void attempts_that_the_restart_policy_counts_stay() {
    assertThat(left(looping(service("web").maxAttempts(3), 20), 1)).hasSize(4);
  }

  @Test
  void a_new_service_displaces_the_history_of_an_idle_one_in_batches() {
    HistoryTrimmer trimmer = new HistoryTrimmer(10);
    Draft first = new Draft(looping(service("web"), HistoryTrimmer.BATCH + 99));
    first.put(service("new").build());
    trimmer.decide(first, at(9_000));
    assertThat(first.state().tasks().size()).isEqualTo(100);

    ClusterState base = first.base();
    Applied applied =
        StateReducer.apply(base, base.appliedIndex() + 1, 9, first.toTransaction(9, 9_000));
    Draft second = new Draft(applied.state());
    applied.events().forEach(second::markDirty);
    trimmer.decide(second, at(9_000));
    assertThat(second.state().objectCount()).isEqualTo(9);
  }

  @Test
  void the_last_task_that_ran_with_local_data_stays() {
    ClusterState state = looping(service("web"), 20);
    Draft draft = new Draft(state);
    ContainerStatus ran =
        new ContainerStatus(
            "c", 7, 1, Optional.of(new ContainerStatus.Bookkeeping(List.of("a".repeat(64)))));
    state.tasks().stream()
        .filter(task -> task.bookkeeping().createdAtMillis() <= 5)
        .forEach(task -> draft.put(task.withStatus(task.status().withContainerStatus(ran))));

    assertThat(left(draft.state(), 1)).containsExactly(5L, 21L);
  }
}
