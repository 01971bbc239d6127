package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.EngineFailure;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Executor;
import org.eclipse.microprofile.faulttolerance.Retry;

/** Repeats an ordered pull each second while the engine fails, until it is interrupted. */
@ApplicationScoped
public class PullRetry implements Executor {
  // The default duration is three minutes, and Payara refuses 0 for "no limit".
  @Override
  @Retry(
      maxRetries = -1,
      delay = 1_000,
      jitter = 0,
      maxDuration = 36_500,
      durationUnit = ChronoUnit.DAYS,
      retryOn = EngineFailure.class)
  public void execute(Runnable attempt) {
    attempt.run();
  }
}
