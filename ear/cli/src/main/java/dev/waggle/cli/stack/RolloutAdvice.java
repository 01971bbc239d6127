package dev.waggle.cli.stack;

import dev.waggle.model.stack.StackName;
import dev.waggle.model.stack.StackStatus;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The line of a Compose file that helps where a swarm is stricter than Compose. */
final class RolloutAdvice {
  private static final Pattern WAIT =
      Pattern.compile("waits for ([\\w.-]+): (?:0 of |no task of |.*health check)");

  private RolloutAdvice() {}

  static Optional<String> of(String stack, StackStatus.Part part) {
    String key = StackName.shortName(stack, part.name());
    Matcher wait = WAIT.matcher(part.text());
    if (wait.find()) {
      String other = StackName.shortName(stack, wait.group(1));
      return Optional.of(
          "%1$s waits until %2$s is healthy. To start without it, give %1$s this entry (it needs --rules 2, the default of a new stack): depends_on: {%2$s: {condition: service_started, required: false}}"
              .formatted(key, other));
    }
    if (part.text().contains("waits for ")) {
      return Optional.empty(); // the rest of the text is about the dependency
    }
    if (part.text().contains("it exited with 0") && !part.text().contains("in place of")) {
      return Optional.of(
          "If " + key + " is meant to run once, give it this line: restart: on-failure");
    }
    return part.text().contains("the health check failed")
        ? Optional.of(
            "If " + key + " only starts slowly, give its healthcheck more time: start_period: 5m")
        : Optional.empty();
  }
}
