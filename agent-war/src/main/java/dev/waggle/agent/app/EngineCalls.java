package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.core.task.StepOutcome;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.eclipse.microprofile.faulttolerance.exceptions.CircuitBreakerOpenException;

/**
 * Sends creates and starts through the {@link Breaker}, and adds what Fault Tolerance lacks: a
 * reason for the operator, and one trial call at a time. Payara's half-open breaker lets any number
 * of calls through. Thread-safe.
 */
final class EngineCalls {
  /** After this, another trial may begin: a create can take hours. */
  static final long TRIAL_MILLIS = 60_000;

  /** The engine is stuck if it completes none of many calls for this long. */
  static final long STUCK_MILLIS = 60_000;

  private final Breaker breaker;
  private final LongSupplier millis;
  private int pending;
  private long manySinceMillis;
  private String lastError = "";
  private long failedMillis;

  private long trialUntilMillis = Long.MIN_VALUE;

  /** Mirrors the breaker's count, because Fault Tolerance does not expose its state. */
  private int failuresInARow;

  EngineCalls(Breaker breaker, LongSupplier millis) {
    this.breaker = breaker;
    this.millis = millis;
  }

  /** A rejected call fails with the engine's last error, so the task's status keeps the cause. */
  StepOutcome call(Supplier<StepOutcome> call) {
    long began = millis.getAsLong();
    boolean trial;
    synchronized (this) {
      trial = isOpen();
      if (trial) {
        if (began < trialUntilMillis) {
          return StepOutcome.temporary(lastError);
        }
        trialUntilMillis = began + TRIAL_MILLIS;
      }
      if (++pending <= Breaker.FAILURES) {
        manySinceMillis = began;
      }
    }
    try {
      StepOutcome outcome = breaker.call(call);
      succeeded(trial);
      return outcome;
    } catch (EngineFailure.Temporary e) {
      failed(trial, e.text());
      return StepOutcome.temporary(e.text());
    } catch (CircuitBreakerOpenException e) {
      return rejected();
    } finally {
      ended(trial, began);
    }
  }

  /** Why the node should take no new task. Expires, because only a new task can test the engine. */
  synchronized Optional<String> trouble() {
    long now = millis.getAsLong();
    if (pending >= Breaker.FAILURES && now - manySinceMillis >= STUCK_MILLIS) {
      return Optional.of(
          "it has not created or started any of " + pending + " pending containers for a minute");
    }
    boolean current = now < trialUntilMillis || now < failedMillis + 2 * Breaker.DELAY_MILLIS;
    return isOpen() && current ? Optional.of(lastError) : Optional.empty();
  }

  private boolean isOpen() {
    return failuresInARow >= Breaker.FAILURES;
  }

  private synchronized void succeeded(boolean trial) {
    manySinceMillis = millis.getAsLong();
    if (trial || !isOpen()) {
      failuresInARow = 0; // a call from before the breaker opened does not close it
    }
  }

  private synchronized void failed(boolean trial, String error) {
    if (trial || !isOpen()) {
      failuresInARow++;
      failedMillis = millis.getAsLong();
      lastError = error;
    }
  }

  private synchronized StepOutcome rejected() {
    failuresInARow = Breaker.FAILURES; // concurrent calls may reach the two counts in any order
    return StepOutcome.temporary(lastError);
  }

  private synchronized void ended(boolean trial, long began) {
    pending--;
    if (trial && trialUntilMillis == began + TRIAL_MILLIS) { // else a later trial has taken over
      trialUntilMillis = Long.MIN_VALUE;
    }
  }
}
