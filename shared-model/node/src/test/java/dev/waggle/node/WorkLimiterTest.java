package dev.waggle.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WorkLimiterTest {
  private final WorkLimiter limiter = new WorkLimiter(1, 2, Duration.ofMinutes(5));

  private String run(Supplier<String> work) {
    return limiter.run(work, () -> "busy");
  }

  @Test
  void a_waiter_that_gives_up_frees_its_place() {
    WorkLimiter brief = new WorkLimiter(2, 1, Duration.ofMillis(1));
    assertThat(
            List.of(brief.tryAcquire(), brief.tryAcquire(), brief.tryAcquire(), brief.tryAcquire()))
        .containsExactly(true, true, false, false);
    brief.release();
    assertThat(brief.tryAcquire()).isTrue();
  }

  @Test
  void one_runs_two_wait_and_the_next_is_refused() {
    CompletableFuture<String> release = new CompletableFuture<>();
    AtomicInteger begun = new AtomicInteger();
    Supplier<String> work =
        () -> {
          begun.incrementAndGet();
          return release.join();
        };
    ExecutorService callers = Executors.newCachedThreadPool();
    try {
      List<CompletableFuture<String>> answers =
          Stream.generate(() -> CompletableFuture.supplyAsync(() -> run(work), callers))
              .limit(3)
              .toList();
      await().until(() -> limiter.waiting() == 2 && begun.get() > 0);

      assertThat(begun).hasValue(1);
      assertThat(run(() -> "more")).isEqualTo("busy");
      release.complete("done");
      assertThat(answers).extracting(CompletableFuture::join).containsOnly("done");
    } finally {
      release.complete("done");
      callers.shutdown();
    }
  }

  @Test
  void work_that_fails_frees_its_place() {
    for (int i = 0; i < 4; i++) {
      assertThatThrownBy(() -> run(() -> Optional.<String>empty().orElseThrow()))
          .isInstanceOf(NoSuchElementException.class);
    }
  }
}
