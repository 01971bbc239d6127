package dev.waggle.protocol.logs;

import dev.waggle.model.id.TaskId;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.OneOff;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.service.TaskSpec;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a search knows of a task, also when the swarm has forgotten it. All texts are safe in a
 * path.
 *
 * @param stack empty if there is none
 * @param service for a one-off run, the service that it was made from
 * @param replica the slot; where there is none, the start of the task's id
 */
public record LogOrigin(
    String stack, String service, String replica, boolean isJob, TaskId task, long createdMillis) {
  public static final String NAME = "[a-zA-Z0-9][\\w-]{0,62}";
  public static final String REPLICA = "[a-z0-9-]{1,20}";

  private static final Pattern IS_NAME = Pattern.compile(NAME);

  public Instant created() {
    return Instant.ofEpochMilli(createdMillis);
  }

  /** Empty for a task that logs nothing, such as an attached run. */
  public static Optional<LogOrigin> of(
      Task task, TaskSpec spec, String serviceName, Map<String, String> labels) {
    boolean isRun = OneOff.is(labels);
    String service = labels.getOrDefault(OneOff.SERVICE, serviceName);
    if (spec.logDriver().flatMap(Driver::name).equals(Optional.of("none"))
        || spec.containerSpec().isEmpty()
        || !IS_NAME.matcher(service).matches()) {
      return Optional.empty();
    }
    // A run's job has no label of its stack, but its container is a copy of the service's.
    Optional<String> ofContainer =
        spec.containerOrEmpty()
            .labels()
            .map(own -> own.get(Labels.STACK))
            .filter(stack -> isRun && service.startsWith(stack + "_"));
    String stack =
        Optional.ofNullable(labels.get(Labels.STACK))
            .or(() -> OneOff.stack(labels))
            .or(() -> ofContainer)
            .filter(IS_NAME.asMatchPredicate())
            .orElse("");
    boolean isJob = task.jobIteration().isPresent();
    String replica =
        isJob || task.slot() == 0
            ? (isRun ? "run-" : "") + task.key().substring(0, 4)
            : Long.toString(task.slot());
    return Optional.of(
        new LogOrigin(stack, service, replica, isJob, task.id(), task.createdAt().toEpochMilli()));
  }
}
