package dev.waggle.manager.core.deciders.stack;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.manager.core.state.Draft;
import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.model.stack.Note;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.Kill;
import dev.waggle.model.task.TaskState;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KilledTasksTest {
  private final Shop shop = new Shop();
  private int version;

  private void rollOut(String settings) {
    shop.rollOut(
        "services: {web: {image: 'web:%s', deploy: {replicas: 2}, %s}}"
            .formatted(++version, settings));
  }

  /** Returns the warnings of a release whose old tasks have all ended so. */
  private List<String> release(String before, String after, Optional<Kill> kill) {
    rollOut(before);
    List<TaskId> old = shop.world.running("shop_web").stream().map(Task::id).toList();
    rollOut(after);
    ContainerStatus container =
        new ContainerStatus("c", 0, 137).withBookkeeping(own -> own.withKill(kill));
    shop.world.change(draft ->
        old.stream()
            .map(id -> draft.state().tasks().get(id).orElseThrow())
            .forEach(
                task -> draft.put(task.withStatus(task.status().withContainerStatus(container)))));
    return shop.status().warnings().stream().map(Note::text).toList();
  }

  @Test
  void a_slow_program_is_told_its_period_once_and_only_until_the_next_revision() {
    assertThat(release("", "", Optional.of(new Kill(false))))
        .containsExactly(
            "a task of shop_web was killed, because it still ran when its stop_grace_period of 10s ended. If it needs longer to finish its work, write \"stop_grace_period: 60s\"");

    rollOut("");

    assertThat(shop.status().warnings()).isEmpty();
  }

  @Test
  void a_process_1_that_ignores_the_signal_needs_no_longer_period() {
    assertThat(release("", "", Optional.of(new Kill(true))))
        .singleElement()
        .asString()
        .contains("init: true", "stop_signal")
        .doesNotContain("longer");
  }

  @Test
  void the_deploy_that_follows_the_advice_does_not_get_it_again() {
    assertThat(release("", "stop_grace_period: 60s", Optional.of(new Kill(false))))
        .singleElement()
        .asString()
        .contains("of 10s ended")
        .endsWith("apply only to the new tasks");
  }

  @Test
  void an_old_task_that_still_runs_is_awaited_unless_its_period_is_long() {
    for (String period : List.of("10s", "1h")) {
      rollOut("stop_grace_period: " + period);
      TaskId old = shop.world.running("shop_web").getFirst().id();
      rollOut("");
      assertThat(shop.status().stopping()).isFalse();
      Draft draft = Clusters.draftOf(shop.world.state());
      Task task = draft.state().tasks().get(old).orElseThrow();
      draft.put(task.withStatus(task.status().withState(TaskState.RUNNING)));

      assertThat(StackReport.status(new Stack(draft.state(), "shop")).stopping())
          .isEqualTo(period.equals("10s"));
    }
  }

  @Test
  void an_exit_status_alone_or_a_period_of_zero_is_no_warning() {
    assertThat(release("", "", Optional.empty())).isEmpty();
    String zero = "stop_grace_period: 0s";
    assertThat(release(zero, zero, Optional.of(new Kill(false)))).isEmpty();
  }
}
