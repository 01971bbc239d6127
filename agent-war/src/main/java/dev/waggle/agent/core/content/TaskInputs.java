package dev.waggle.agent.core.content;

import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Secret;
import java.util.Map;
import java.util.Optional;

/**
 * The node facts, secrets and configs currently available to this node's tasks.
 *
 * @param node empty until the engine has answered
 */
public record TaskInputs(
    Optional<Facts> node, Map<SecretId, Secret> secrets, Map<ConfigId, Config> configs) {
  public static final TaskInputs NOTHING = new TaskInputs(Optional.empty(), Map.of(), Map.of());

  /** The node's values for templates. */
  public record Facts(String hostname, String os, String architecture) {}

  @Override
  public String toString() {
    return "TaskInputs[" + node + ", " + secrets.keySet() + ", " + configs.keySet() + "]";
  }
}
