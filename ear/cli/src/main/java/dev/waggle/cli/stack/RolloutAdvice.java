package dev.waggle.cli.stack;

import dev.waggle.model.stack.Reason;
import dev.waggle.model.stack.StackName;
import dev.waggle.model.stack.StackStatus;
import java.util.Optional;

/** The line of a Compose file that helps where a swarm is stricter than Compose. */
final class RolloutAdvice {

  private RolloutAdvice() {}

  static Optional<String> of(String stack, StackStatus.Part part) {
    String key = StackName.shortName(stack, part.name());
    if (part.awaited().isPresent()) {
      String other = StackName.shortName(stack, part.awaited().get());
      return Optional.of(
          "%1$s waits until %2$s is healthy. To start without it, give %1$s this entry (it needs --rules 2, the default of a new stack): depends_on: {%2$s: {condition: service_started, required: false}}"
              .formatted(key, other));
    }
    if (part.has(Reason.WAITING)) {
      return Optional.empty(); // its other reasons are those of the dependency
    }
    if (part.has(Reason.EXITED)) {
      return Optional.of(
          "If " + key + " is meant to run once, give it this line: restart: on-failure");
    }
    return part.has(Reason.UNHEALTHY)
        ? Optional.of(
            "If " + key + " only starts slowly, give its healthcheck more time: start_period: 5m")
        : Optional.empty();
  }
}
