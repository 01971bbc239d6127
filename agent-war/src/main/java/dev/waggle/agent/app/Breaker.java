package dev.waggle.agent.app;

import dev.waggle.agent.core.task.StepOutcome;
import java.util.function.Supplier;

/** The {@link EngineBreaker}, behind the server's interceptor or behind {@link Guards}. */
public interface Breaker {
  /** This many failures in a row open the breaker. */
  int FAILURES = 6;

  /** How long it stays open. Short, so that a recovered engine is noticed within seconds. */
  long DELAY_MILLIS = 5_000;

  StepOutcome call(Supplier<StepOutcome> call);
}
