package dev.waggle.manager.core.state;

import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.service.TaskSpec;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The ids of the secrets and configs that a task's spec uses. */
public final class PayloadIds {
  private PayloadIds() {}

  public static Set<String> of(TaskSpec task) {
    ContainerSpec container = task.containerOrEmpty();
    return Stream.concat(
            container.secretsOrEmpty().stream().map(SecretReference::secretId),
            container.configsOrEmpty().stream().map(ConfigReference::configId))
        .flatMap(Optional::stream)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
