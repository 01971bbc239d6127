package dev.waggle.agent.adapter.engine.docker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EventWatchTest {
  private final AtomicInteger broken = new AtomicInteger();
  private final AtomicInteger closed = new AtomicInteger();
  private final EventWatch watch =
      new EventWatch(Set.of(), id -> true, task -> {}, broken::incrementAndGet);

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
}
