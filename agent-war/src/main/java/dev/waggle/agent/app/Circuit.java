package dev.waggle.agent.app;

import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.eclipse.microprofile.faulttolerance.CircuitBreaker;
import org.eclipse.microprofile.faulttolerance.exceptions.CircuitBreakerOpenException;

/** Applies one method's {@link CircuitBreaker} for {@link Guards}. Thread-safe. */
final class Circuit {
  private final CircuitBreaker rule;
  private final LongSupplier millis;
  private long failuresInARow;
  private long openUntilMillis;

  Circuit(CircuitBreaker rule, LongSupplier millis) {
    if (rule.failureRatio() != 1 || rule.successThreshold() != 1) {
      throw new IllegalArgumentException("set failureRatio and successThreshold to 1: " + rule);
    }
    this.rule = rule;
    this.millis = millis;
  }

  <T> T call(Supplier<T> call) {
    boolean halfOpen = admit();
    try {
      T result = call.get();
      count(halfOpen, false);
      return result;
    } catch (RuntimeException | Error e) {
      boolean failure = Guards.isAny(e, rule.failOn()) && !Guards.isAny(e, rule.skipOn());
      if (failure || !halfOpen) { // as on Payara, only a normal return closes the breaker
        count(halfOpen, failure);
      }
      throw e;
    }
  }

  /** Returns whether the breaker is half-open, and throws if it is open. */
  private synchronized boolean admit() {
    if (!isClosed() && millis.getAsLong() < openUntilMillis) {
      throw new CircuitBreakerOpenException();
    }
    return !isClosed();
  }

  private synchronized void count(boolean halfOpen, boolean failure) {
    if (halfOpen || isClosed()) {
      failuresInARow = failure ? failuresInARow + 1 : 0;
      openUntilMillis = millis.getAsLong() + Duration.of(rule.delay(), rule.delayUnit()).toMillis();
    }
  }

  private boolean isClosed() {
    return failuresInARow < rule.requestVolumeThreshold();
  }
}
