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
  private long backlogSinceMillis;
  private String lastError = "";
  private long failedMillis;

  private long trialUntilMillis = Long.MIN_VALUE;

  /** Payara starts a timer for each late failure, and each timer half-opens the breaker. */
  private long nextTrialMillis = Long.MIN_VALUE;

  /** Mirrors the breaker's count, because Fault Tolerance does not expose its state. */
  private int failuresInARow;

  EngineCalls(Breaker breaker, LongSupplier millis) {
    this.breaker = breaker;
    this.millis = millis;
  }

  /** A rejected call fails with the engine's last error, so the task's status keeps the cause. */
  StepOutcome call(Supplier<StepOutcome> call) {
    long startMillis = millis.getAsLong();
    boolean trial;
    synchronized (this) {
      trial = isOpen();
      if (trial) {
        if (startMillis < trialUntilMillis || startMillis < nextTrialMillis) {
          return StepOutcome.temporary(lastError);
        }
        trialUntilMillis = startMillis + TRIAL_MILLIS;
      }
      if (++pending <= Breaker.FAILURES) {
        backlogSinceMillis = startMillis;
      }
    }
    try {
      StepOutcome outcome = breaker.call(call);
      onSuccess(trial);
      return outcome;
    } catch (EngineFailure.Temporary e) {
      onFailure(trial, e.text());
      return StepOutcome.temporary(e.text());
    } catch (CircuitBreakerOpenException _) {
      return onRejected();
    } finally {
      onCallEnded(trial, startMillis);
    }
  }

  /** Why the node should take no new task. Expires, because only a new task can test the engine. */
  synchronized Optional<String> trouble() {
    long now = millis.getAsLong();
    if (pending >= Breaker.FAILURES && now - backlogSinceMillis >= STUCK_MILLIS) {
      return Optional.of(
          "it has not created or started any of " + pending + " pending containers for a minute");
    }
    boolean recent = now < trialUntilMillis || now < failedMillis + 2 * Breaker.DELAY_MILLIS;
    return isOpen() && recent ? Optional.of(lastError) : Optional.empty();
  }

  private boolean isOpen() {
    return failuresInARow >= Breaker.FAILURES;
  }

  private synchronized void onSuccess(boolean trial) {
    backlogSinceMillis = millis.getAsLong();
    if (trial || !isOpen()) {
      failuresInARow = 0; // a call from before the breaker opened does not close it
    }
  }

  private synchronized void onFailure(boolean trial, String error) {
    if (trial || !isOpen()) {
      failuresInARow++;
      failedMillis = millis.getAsLong();
      lastError = error;
    }
    if (trial) {
      nextTrialMillis = failedMillis + Breaker.DELAY_MILLIS;
    }
  }

  private synchronized StepOutcome onRejected() {
    failuresInARow = Breaker.FAILURES; // concurrent calls may reach the two counts in any order
    return StepOutcome.temporary(lastError);
  }

  private synchronized void onCallEnded(boolean trial, long startMillis) {
    pending--;
    if (trial
        && trialUntilMillis == startMillis + TRIAL_MILLIS) { // else a later trial has taken over
      trialUntilMillis = Long.MIN_VALUE;
    }
  }
}
