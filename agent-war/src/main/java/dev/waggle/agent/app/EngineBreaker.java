package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.core.task.StepOutcome;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.function.Supplier;
import org.eclipse.microprofile.faulttolerance.CircuitBreaker;

/** The engine's circuit breaker. Fault Tolerance counts per method, so all calls share this one. */
@ApplicationScoped
public class EngineBreaker implements Breaker {
  @Override
  @CircuitBreaker(
      requestVolumeThreshold = FAILURES,
      failureRatio = 1,
      delay = DELAY_MILLIS,
      failOn = EngineFailure.Temporary.class)
  public StepOutcome call(Supplier<StepOutcome> call) {
    return call.get();
  }
}
