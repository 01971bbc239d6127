package dev.waggle.agent.core.task;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.agent.core.TestTasks;
import dev.waggle.json.EngineJson;
import dev.waggle.model.policy.Label;
import dev.waggle.model.spec.network.PortConfig;
import dev.waggle.model.task.ContainerStatus;
import dev.waggle.model.task.Listener;
import dev.waggle.model.task.TaskState;
import dev.waggle.model.task.TaskStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ListenerWatchTest {
  private static final String RULE = "traefik.http.routers.a.rule";
  private static final Optional<List<Listener>> NONE = Optional.of(List.of());

  private final List<Optional<List<Listener>>> reported = new ArrayList<>();
  private IntFunction<Optional<List<Listener>>> atSecond = _ -> NONE;
  private int second;
  private int reads;
  private LocalTask task = running(Map.of(RULE, "Host(`a.test`)"));
  private final ListenerWatch watch =
      new ListenerWatch(_ -> {
        reads++;
        return atSecond.apply(second);
      });

  private static LocalTask running(Map<String, String> labels) {
    LocalTask plain = TestTasks.local(1, TaskState.RUNNING, TaskState.RUNNING);
    return plain
        .withAssigned(plain.assigned().withServiceLabels(labels))
        .withStatus(plain.status().withContainerStatus(new ContainerStatus("c", 7, 0)));
  }

  private static Optional<List<Listener>> on(int... ports) {
    return Optional.of(IntStream.of(ports).mapToObj(port -> new Listener("::", port)).toList());
  }

  private void passUntil(int end) {
    for (; second < end; second++) {
      watch
          .poll(task, second * 1_000L)
          .ifPresent(status -> {
            task = task.withStatus(status);
            reported.add(status.containerBookkeeping().listeners());
          });
    }
  }

  @Test
  void only_changes_are_reported_and_a_steady_task_is_read_seldom() {
    atSecond = now -> now >= 20 && now < 1_000 ? on(80) : NONE;

    passUntil(21);
    assertThat(reported).containsExactly(NONE, on(80));

    passUntil(100);
    reads = 0;
    passUntil(1_000);
    assertThat(reads).isEqualTo(90);
    assertThat(reported).hasSize(2);

    passUntil(1_010);
    assertThat(reported).containsExactly(NONE, on(80), NONE);
  }

  @Test
  void a_task_without_a_checked_site_is_never_read() {
    for (Map<String, String> labels :
        List.of(
            Map.<String, String>of(),
            Map.of(RULE, "Host(`a.test`)", "traefik.enable", "false"),
            Map.of(RULE, "Host(`a.test`)", Label.SITE_CHECK.key(), "off"))) {
      watch.retain(Set.of());
      task = running(labels);
      passUntil(second + 100);
    }

    assertThat(reads).isZero();
  }

  @Test
  void a_task_with_a_published_port_is_read() {
    PortConfig port = EngineJson.api().fromJson("{\"TargetPort\":80}", PortConfig.class);
    task = running(Map.of());
    task = task.withAssigned(task.assigned().withPorts(List.of(port)));
    passUntil(1);
    assertThat(reported).containsExactly(NONE);
  }

  @Test
  void ports_that_keep_changing_end_as_unknown() {
    atSecond = now -> on(80, 40_000 + now);

    passUntil(1_000);

    assertThat(reported).hasSize(ListenerWatch.MAX_CHANGES + 1).endsWith(Optional.empty());
  }

  @Test
  void too_many_listeners_or_a_failed_reading_withdraw_the_last_report() {
    atSecond =
        List.of(
                NONE,
                on(IntStream.rangeClosed(0, Listener.MAX_PER_TASK).toArray()),
                NONE,
                Optional.<List<Listener>>empty())
            ::get;

    passUntil(4);

    assertThat(reported).containsExactly(NONE, Optional.empty(), NONE, Optional.empty());
  }

  @Test
  void an_ended_task_keeps_no_listeners() {
    TaskStatus listening = task.status().withListeners(on(80));

    TaskStatus ended = TaskProgress.shutDown(listening, EngineView.UNKNOWN, TestTasks.THEN);

    assertThat(ended.containerStatus()).contains(new ContainerStatus("c", 7, 0));
  }
}
