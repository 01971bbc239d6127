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
 * of calls through. Only the breaker counts failures. Thread-safe.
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

  /** Whether the breaker has rejected a call since the last successful trial. */
  private boolean open;

  private long nextTrialMillis = Long.MIN_VALUE;

  EngineCalls(Breaker breaker, LongSupplier millis) {
    this.breaker = breaker;
    this.millis = millis;
  }

  /** A rejected call fails with the engine's last error, so the task's status keeps the cause. */
  StepOutcome call(Supplier<StepOutcome> call) {
    long startMillis = millis.getAsLong();
    boolean trial;
    synchronized (this) {
      trial = open;
      if (trial) {
        if (startMillis < nextTrialMillis) {
          return StepOutcome.temporary(lastError);
        }
        nextTrialMillis = startMillis + TRIAL_MILLIS;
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
    boolean recent = now < nextTrialMillis || now < failedMillis + 2 * Breaker.DELAY_MILLIS;
    return open && recent ? Optional.of(lastError) : Optional.empty();
  }

  private synchronized void onSuccess(boolean trial) {
    backlogSinceMillis = millis.getAsLong();
    open &= !trial; // a call from before the breaker opened does not close it
  }

  private synchronized void onFailure(boolean trial, String error) {
    if (trial || !open) {
      failedMillis = millis.getAsLong();
      lastError = error;
    }
    if (trial) { // Payara half-opens too early after concurrent failures: each starts a timer
      nextTrialMillis = failedMillis + Breaker.DELAY_MILLIS;
    }
  }

  private synchronized StepOutcome onRejected() {
    open = true;
    return StepOutcome.temporary(lastError);
  }

  private synchronized void onCallEnded(boolean trial, long startMillis) {
    pending--;
    if (trial && nextTrialMillis == startMillis + TRIAL_MILLIS) { // neither failed nor overtaken
      nextTrialMillis = Long.MIN_VALUE;
    }
  }
}
