package dev.waggle.agent.app;

import dev.waggle.agent.core.content.ContentFault;
import dev.waggle.agent.core.content.DriverSecrets;
import dev.waggle.agent.core.content.TaskInputs;
import dev.waggle.model.object.Secret;
import dev.waggle.node.CallCounts;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.SecretValue;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;

/** Fetches the values of a task's secrets that have a driver. It keeps none. Thread-safe. */
final class DriverValues {
  /** Limited, because each call takes a connection to the leader, which the session needs too. */
  private static final int MAX_CALLS_PER_DRIVER = 16;

  private static final int MAX_CALLS_PER_SECRET = 4;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Function<SecretValue.Wanted, SecretValue> leader;
  private final CallCounts calls = new CallCounts();

  DriverValues(Function<SecretValue.Wanted, SecretValue> leader) {
    this.leader = leader;
  }

  /**
   * Returns {@code taskInputs} with the fetched values added, for one start of the task. Blocks.
   *
   * @throws ContentFault if a driver gives no value
   */
  TaskInputs addedTo(TaskInputs taskInputs, AssignedTask task) {
    TaskInputs filled = taskInputs;
    for (Secret secret : DriverSecrets.of(task, taskInputs)) {
      filled = DriverSecrets.withValue(filled, secret, fetch(task, secret));
    }
    return filled;
  }

  private SecretValue fetch(AssignedTask task, Secret secret) {
    Map<Object, Integer> limits =
        Map.of(secret.id(), MAX_CALLS_PER_SECRET, secret.spec().driverName(), MAX_CALLS_PER_DRIVER);
    if (!calls.enter(limits, TIMEOUT)) {
      return SecretValue.BUSY;
    }
    try {
      return leader.apply(new SecretValue.Wanted(task.id(), secret.id()));
    } finally {
      calls.leave(limits);
    }
  }
}
