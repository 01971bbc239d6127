package dev.waggle.cli.stack.rollout;

import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.StackName;
import dev.waggle.model.stack.StackStatus;
import java.util.Optional;

/** What helps a rollout: mostly a line of the Compose file, where a swarm is stricter. */
final class RolloutAdvice {

  private RolloutAdvice() {}

  /** A health check with the default settings takes minutes to fail. The output tells sooner. */
  static Optional<String> whileWaiting(String stack, StackStatus.Part part) {
    boolean isStarting =
        part.ready() < part.wanted() && !part.has(Reason.WAITING) && !part.has(Reason.STOPPED);
    String logs =
        "%s is not ready yet. To see what it prints: waggle stack logs --stack %s --tail 20 %1$s"
            .formatted(StackName.shortName(stack, part.name()), stack);
    String checks =
        part.has(Reason.UNHEALTHY) && !part.has(Reason.WAITING)
            ? ". To see what the check prints: waggle stack ps --stack %s -f desired-state=shutdown %s"
                .formatted(stack, StackName.shortName(stack, part.name()))
            : "";
    return of(stack, part)
        .map(advice -> advice + checks)
        .or(() -> isStarting ? Optional.of(logs) : Optional.empty());
  }

  static Optional<String> of(String stack, StackStatus.Part part) {
    String key = StackName.shortName(stack, part.name());
    if (part.awaited().isPresent()) {
      String other = StackName.shortName(stack, part.awaited().get());
      return Optional.of(
          "%1$s waits until %2$s is ready. To start without it, give %1$s this entry: depends_on: {%2$s: {condition: service_started, required: false}}"
              .formatted(key, other));
    }
    if (part.has(Reason.WAITING)) {
      return Optional.empty(); // its other reasons are those of the dependency
    }
    if (part.has(Reason.EXITED)) {
      return Optional.of(
          "If "
              + key
              + " is meant to run once, give it this line: restart: on-failure. For a worker that should start again: restart: always");
    }
    return part.has(Reason.UNHEALTHY)
        ? Optional.of(
            "The healthcheck of %s may be wrong, or what it needs may not answer. Only for a slow start, raise its start_period"
                .formatted(key))
        : Optional.empty();
  }
}
