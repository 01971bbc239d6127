package dev.waggle.agent.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.eclipse.microprofile.faulttolerance.Bulkhead;
import org.eclipse.microprofile.faulttolerance.Retry;
import org.eclipse.microprofile.faulttolerance.Timeout;
import org.eclipse.microprofile.faulttolerance.exceptions.BulkheadException;
import org.eclipse.microprofile.faulttolerance.exceptions.TimeoutException;
import org.junit.jupiter.api.Test;

class GuardsTest {
  private final Calls calls = Guards.around(Calls.class, new Annotated());

  interface Calls {
    void retried(Runnable work);

    void timed(Runnable work);

    void alone(Runnable work);
  }

  static final class Annotated implements Calls {
    @Override
    @Retry(
        maxRetries = 2,
        retryOn = IllegalArgumentException.class,
        abortOn = NumberFormatException.class)
    public void retried(Runnable work) {
      work.run();
    }

    @Override
    @Timeout(20)
    public void timed(Runnable work) {
      work.run();
    }

    @Override
    @Bulkhead(1)
    public void alone(Runnable work) {
      work.run();
    }
  }

  @Test
  void only_the_named_failures_are_retried() {
    assertThat(tries(new IllegalArgumentException())).isEqualTo(3);
    assertThat(tries(new NumberFormatException())).isOne();
    assertThat(tries(new IllegalStateException())).isOne();
  }

  private int tries(RuntimeException failure) {
    AtomicInteger tries = new AtomicInteger();
    Runnable failing =
        () -> {
          tries.incrementAndGet();
          throw failure;
        };
    assertThatThrownBy(() -> calls.retried(failing)).isSameAs(failure);
    return tries.get();
  }

  @Test
  @org.junit.jupiter.api.Timeout(60)
  void a_call_that_hangs_is_interrupted() {
    Runnable hanging =
        () -> {
          while (!Thread.currentThread().isInterrupted()) {
            LockSupport.park();
          }
          throw new IllegalStateException("interrupted");
        };
    assertThatThrownBy(() -> calls.timed(hanging)).isInstanceOf(TimeoutException.class);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void a_call_too_many_is_refused_and_the_place_is_given_back() {
    assertThatThrownBy(() -> calls.alone(() -> calls.alone(() -> {})))
        .isInstanceOf(BulkheadException.class);
    calls.alone(() -> {});
  }
}
