package dev.waggle.model.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;

class TaskStateTest {
  private static final List<TaskState> STATES = List.of(TaskState.values());

  @Test
  void states_grow_in_the_order_of_their_numbers() {
    assertThat(STATES).isSortedAccordingTo(Comparator.comparingInt(TaskState::number));
    assertThat(STATES).extracting(TaskState::number).startsWith(0, 64, 192).endsWith(800, 832);
  }

  @Test
  void a_state_is_final_exactly_after_running() {
    assertThat(STATES.stream().filter(TaskState::isTerminal))
        .containsExactly(
            TaskState.COMPLETE,
            TaskState.SHUTDOWN,
            TaskState.FAILED,
            TaskState.REJECTED,
            TaskState.REMOVE,
            TaskState.ORPHANED);
  }

  @Test
  void each_word_of_the_api_names_its_state() {
    for (TaskState state : STATES) {
      assertThat(TaskState.fromApi(state.apiName())).contains(state);
    }
    assertThat(TaskState.fromApi("allocated")).isEmpty();
  }
}
