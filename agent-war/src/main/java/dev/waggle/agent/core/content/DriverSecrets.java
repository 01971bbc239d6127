package dev.waggle.agent.core.content;

import dev.waggle.model.id.Ids;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.object.Secret;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.protocol.SecretValue;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The secrets that have a driver. They are assigned without a value. */
public final class DriverSecrets {
  private DriverSecrets() {}

  /** Returns the distinct driver secrets that the task uses. */
  public static List<Secret> of(AssignedTask task, TaskInputs taskInputs) {
    return task.spec().containerOrEmpty().secretsOrEmpty().stream()
        .flatMap(used ->
            used
                .secretId()
                .filter(Ids::isWellFormed)
                .map(SecretId::new)
                .map(taskInputs.secrets()::get)
                .stream())
        .filter(secret -> secret.spec().driver().isPresent())
        .distinct()
        .toList();
  }

  /**
   * Returns a copy of the supply in which the secret has the fetched value and no driver.
   *
   * @throws ContentFault if there is no value
   */
  public static TaskInputs withValue(TaskInputs taskInputs, Secret secret, SecretValue answer) {
    if (answer.value().isEmpty()) {
      String why = "driver " + secret.spec().driverName().orElse("") + ": " + answer.error();
      throw answer.temporary()
          ? ContentFault.temporary("waiting for secret " + secret.name() + ": " + why)
          : ContentFault.fatal(
              "starting container failed: "
                  + TaskContent.missing("secret", secret.key()).text()
                  + ": "
                  + why);
    }
    Map<SecretId, Secret> secrets = new TreeMap<>(taskInputs.secrets());
    secrets.put(
        secret.id(),
        secret.withSpec(secret.spec().withDriver(Optional.empty()).withData(answer.value())));
    return new TaskInputs(taskInputs.node(), secrets, taskInputs.configs());
  }
}
