package dev.waggle.agent.adapter.engine.docker.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventActor;
import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.docker.translate.ContainerName;
import dev.waggle.agent.core.task.ContainerView;
import dev.waggle.model.id.TaskId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EventWatchTest {
  private final AtomicInteger broken = new AtomicInteger();
  private final AtomicInteger closed = new AtomicInteger();
  private final EventWatch watch =
      new EventWatch(Set.of(), _ -> true, _ -> {}, broken::incrementAndGet);

  @Test
  void one_that_was_ended_before_the_engine_answered_leaves_no_stream_behind() {
    watch.end();
    watch.onStart(closed::incrementAndGet);
    assertThat(closed).hasValue(1);
    watch.onComplete();
    assertThat(broken).as("nobody waits for it").hasValue(0);
  }

  @Test
  void one_that_breaks_off_tells_it_once() {
    watch.onStart(closed::incrementAndGet);
    watch.onError(new IllegalStateException("gone"));
    watch.onComplete();
    assertThat(broken).hasValue(1);
  }

  @Test
  void a_die_event_brings_the_exit_code() {
    List<ContainerView> exits = new ArrayList<>();
    Engine.ChangeListener listener =
        new Engine.ChangeListener() {
          @Override
          public void accept(TaskId task) {}

          @Override
          public void exited(TaskId task, ContainerView container) {
            exits.add(container);
          }
        };
    Map<String, String> attributes =
        Map.of(ContainerName.TASK_LABEL, "1".repeat(25), "exitCode", "137");
    EventWatch own = new EventWatch(new HashSet<>(), "c1"::equals, listener, () -> {});
    for (String container : List.of("c1", "copy")) {
      own.onNext(
          new Event()
              .withAction("die")
              .withEventActor(new EventActor().withId(container).withAttributes(attributes)));
    }
    assertThat(exits).containsExactly(ContainerView.exited("c1", 137));
  }
}
