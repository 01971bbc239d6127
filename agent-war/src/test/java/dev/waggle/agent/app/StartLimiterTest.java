package dev.waggle.agent.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StartLimiterTest {
  private static final Duration BUDGET = Duration.ofSeconds(60);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicLong now = new AtomicLong();
  private final AtomicLong idle = new AtomicLong();

  private StartLimiter limiter(int atOnce) {
    return new StartLimiter(atOnce, () -> Duration.ofNanos(idle.get()), now::get);
  }

  private void glance(Duration idleMeanwhile) {
    idle.addAndGet(idleMeanwhile.toNanos());
    now.addAndGet(StartLimiter.SAMPLE_INTERVAL.toNanos());
  }

  @AfterEach
  void close() {
    threads.shutdownNow();
  }

  private Future<StartLimiter.Permit> takes(StartLimiter limiter) {
    return threads.submit(limiter::acquire);
  }

  private static void awaitTurn(Future<?> turn) {
    await().atMost(BUDGET).until(turn::isDone);
  }

  /** Asserts that the starts are still blocked after many polls. */
  private static void assertWaiting(List<? extends Future<?>> limiter) throws InterruptedException {
    Thread.sleep(600);
    assertThat(limiter).noneMatch(Future::isDone);
  }

  @Test
  void a_node_with_a_share_of_the_machine_begins_as_many_as_its_share_has_processors() {
    assertThat(StartLimiter.maxStarts(2, Optional.of(666_000_000L))).isEqualTo(1);
    assertThat(StartLimiter.maxStarts(8, Optional.of(2_666_000_000L))).isEqualTo(3);
    assertThat(StartLimiter.maxStarts(8, Optional.of(64_000_000_000L))).isEqualTo(8);
  }

  @Test
  void a_node_with_a_machine_of_its_own_begins_one_for_each_processor_and_two_at_least() {
    assertThat(StartLimiter.maxStarts(8, Optional.empty())).isEqualTo(8);
    assertThat(StartLimiter.maxStarts(1, Optional.empty())).isEqualTo(2);
  }

  @Test
  void as_many_as_there_are_processors_begin_and_the_next_when_one_ends() throws Exception {
    StartLimiter limiter = limiter(2);
    StartLimiter.Permit first = limiter.acquire();
    limiter.acquire();
    List<Future<StartLimiter.Permit>> waiting =
        new ArrayList<>(List.of(takes(limiter), takes(limiter)));
    assertWaiting(waiting);
    first.release();
    await().atMost(BUDGET).until(() -> waiting.removeIf(Future::isDone));
    assertThat(waiting).hasSize(1);
    assertWaiting(waiting);
  }

  @Test
  void a_turn_that_ends_twice_makes_way_once() throws Exception {
    StartLimiter limiter = limiter(2);
    StartLimiter.Permit first = limiter.acquire();
    limiter.acquire();
    first.release();
    first.release();
    limiter.acquire();
    assertWaiting(List.of(takes(limiter)));
  }

  @Test
  void while_processors_stand_idle_each_glance_lets_one_begin() throws Exception {
    StartLimiter limiter = limiter(1);
    limiter.acquire();
    List<Future<StartLimiter.Permit>> waiting =
        new ArrayList<>(List.of(takes(limiter), takes(limiter), takes(limiter)));
    await().atMost(BUDGET).until(() -> limiter.waiting() == 3);
    assertWaiting(waiting);
    for (int left = 2; left >= 0; left--) {
      glance(StartLimiter.SAMPLE_INTERVAL.multipliedBy(2).dividedBy(3));
      await().atMost(BUDGET).until(() -> waiting.removeIf(Future::isDone));
      assertThat(waiting).hasSize(left);
      assertWaiting(waiting);
    }
  }

  @Test
  void processors_that_hardly_rest_let_nobody_begin() throws Exception {
    StartLimiter limiter = limiter(1);
    limiter.acquire();
    Future<StartLimiter.Permit> second = takes(limiter);
    await().atMost(BUDGET).until(() -> limiter.waiting() == 1);
    glance(StartLimiter.SAMPLE_INTERVAL.dividedBy(3));
    assertWaiting(List.of(second));
  }

  @Test
  void what_was_idle_before_anyone_waited_does_not_count() throws Exception {
    StartLimiter limiter = limiter(1);
    limiter.acquire();
    glance(Duration.ofHours(1));
    assertWaiting(List.of(takes(limiter)));
  }

  @Test
  void who_is_under_way_for_long_makes_way() throws Exception {
    StartLimiter limiter = limiter(1);
    StartLimiter.Permit stuck = limiter.acquire();
    Future<StartLimiter.Permit> second = takes(limiter);
    assertWaiting(List.of(second));
    now.addAndGet(StartLimiter.TIMEOUT.toNanos());
    awaitTurn(second);
    Future<StartLimiter.Permit> third = takes(limiter);
    stuck.release();
    assertWaiting(List.of(third));
  }

  @Test
  void who_is_broken_off_while_waiting_has_no_turn() throws Exception {
    StartLimiter limiter = limiter(1);
    StartLimiter.Permit first = limiter.acquire();
    AtomicReference<Optional<Throwable>> end = new AtomicReference<>(Optional.empty());
    Thread waiting =
        new Thread(() -> {
          try {
            limiter.acquire();
          } catch (InterruptedException e) {
            end.set(Optional.of(e));
          }
        });
    waiting.start();
    await().atMost(BUDGET).until(() -> waiting.getState() == Thread.State.TIMED_WAITING);
    waiting.interrupt();
    waiting.join(BUDGET.toMillis());
    assertThat(end.get()).containsInstanceOf(InterruptedException.class);
    first.release();
    awaitTurn(takes(limiter));
  }
}
