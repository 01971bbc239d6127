package dev.waggle.agent.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.waggle.agent.adapter.engine.Engine;
import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.StopRule;
import dev.waggle.agent.adapter.engine.TaskRef;
import dev.waggle.agent.adapter.engine.docker.DockerEngine;
import dev.waggle.agent.core.TestTasks;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.AssignedTask;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.eclipse.microprofile.faulttolerance.exceptions.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class GuardedEngineTest {
  private static final TaskRef TASK = new TaskRef(TestTasks.NODE, TestTasks.id(1));
  private static final StopRule AT_ONCE = new StopRule(Optional.of(Duration.ZERO));

  private final WillingEngine engine = new WillingEngine();
  private final GuardedEngine guarded =
      new GuardedEngine(new TimeLimit(), Duration.ofMillis(1_500));

  GuardedEngineTest() {
    guarded.use(engine);
  }

  static Stream<Consumer<Engine>> changes() {
    AssignedTask task = TestTasks.assigned(1, TaskState.RUNNING);
    return Stream.of(
        it -> it.create(task), it -> it.start(task, List.of()), it -> it.remove(TASK, AT_ONCE));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void a_change_is_repeated_twice_if_the_engine_does_not_answer(Consumer<Engine> change) {
    AtomicInteger tries = new AtomicInteger();
    engine.beforeChange =
        () -> {
          if (tries.incrementAndGet() < 3) {
            throw EngineFailure.temporary("reset");
          }
        };
    change.accept(Guards.around(Engine.class, guarded));

    assertThat(tries).hasValue(3);
    assertThat(tries(change, EngineFailure.temporary("down"))).as("in an outage").isEqualTo(3);
  }

  @ParameterizedTest
  @MethodSource("changes")
  void a_refusal_and_a_wait_are_left_to_the_task(Consumer<Engine> change) {
    assertThat(tries(change, EngineFailure.fatal("no such image"))).isOne();
    assertThat(tries(change, EngineFailure.missing("pruned"))).isOne();
    assertThat(tries(change, EngineFailure.noRoom())).isOne();
  }

  private int tries(Consumer<Engine> change, EngineFailure failure) {
    AtomicInteger tries = new AtomicInteger();
    engine.beforeChange =
        () -> {
          tries.incrementAndGet();
          throw failure;
        };
    assertThatThrownBy(() -> change.accept(Guards.around(Engine.class, guarded))).isSameAs(failure);
    return tries.get();
  }

  @Test
  void a_stop_and_a_removal_that_hang_are_given_up_and_say_so() {
    engine.stops = new CountDownLatch(1);
    assertThatThrownBy(() -> guarded.stop(TASK, AT_ONCE))
        .isInstanceOf(EngineFailure.Temporary.class)
        .hasMessage("the engine has not stopped the container for 1 s: retrying");
    assertThatThrownBy(() -> guarded.remove(TASK, AT_ONCE))
        .isInstanceOf(EngineFailure.Temporary.class)
        .hasMessage("the engine has not removed the container for 1 s: retrying");
    assertThat(Thread.interrupted()).as("the thread has other things to do").isFalse();
    engine.stops.countDown();
    assertThat(guarded.stop(TASK, AT_ONCE)).isPresent();
  }

  /** The Docker client's own timeout has no effect on a unix socket. */
  @Test
  void an_engine_that_hangs_behind_its_socket_is_given_up_too(@TempDir Path directory)
      throws IOException {
    try (StuckEngine stuck = new StuckEngine(directory.resolve("e.sock"));
        DockerEngine docker = new DockerEngine(stuck.address(), directory)) {
      guarded.use(docker);
      guarded.restoreContainerId(TASK, "c1");
      // On a busy machine the second may end before the request that hangs is sent.
      await()
          .pollInSameThread()
          .untilAsserted(() -> {
            assertThatThrownBy(() -> guarded.stop(TASK, AT_ONCE))
                .isInstanceOf(EngineFailure.Temporary.class)
                .hasMessageStartingWith("the engine has not stopped the container for ");
            assertThat(stuck.asked).anyMatch(line -> line.startsWith("POST /containers/c1/stop"));
          });
      assertThat(Thread.interrupted()).isFalse();
    }
  }

  /** The server's fault tolerance interceptors put class names into their messages. */
  @Test
  void what_is_told_of_a_silent_engine_names_no_class() {
    assertThat(
            GuardedEngine.errorMessage(
                new TimeoutException("dev.waggle.EngineFailure$Temporary: no")))
        .isEqualTo("the engine does not answer in time");
    assertThat(GuardedEngine.errorMessage(EngineFailure.temporary("no room"))).isEqualTo("no room");
  }
}
