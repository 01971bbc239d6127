package dev.waggle.manager.core.commands.payload;

import static dev.waggle.manager.core.Clusters.WALL_CLOCK;
import static dev.waggle.manager.core.Clusters.id;
import static dev.waggle.manager.core.Clusters.service;
import static dev.waggle.manager.core.Clusters.task;
import static dev.waggle.manager.core.Clusters.taskId;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.core.Clusters;
import dev.waggle.manager.core.ServiceFixture;
import dev.waggle.manager.core.TaskFixture;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.meta.Version;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.task.TaskState;
import dev.waggle.protocol.SecretValue;
import java.util.Optional;
import java.util.stream.Stream;

/** A service with a secret that has a driver. */
public final class Driven {
  public static final SecretSpec SPEC =
      EngineJson.api()
          .fromJson(
              "{\"Name\":\"echo\",\"Labels\":{\"mode\":\"echo\"},\"Driver\":{\"Name\":\"vault\"}}",
              SecretSpec.class);

  private Driven() {}

  public static Clusters.Part secret(String name) {
    return () ->
        Stream.of(
            new Secret(
                new SecretId(id(name)),
                Version.NONE,
                WALL_CLOCK,
                WALL_CLOCK,
                SPEC.withName(Optional.of(name))));
  }

  public static ServiceFixture web(String... secrets) {
    ContainerSpec container =
        ContainerSpec.of("busybox:latest")
            .withHostname("h{{.Task.Slot}}")
            .withSecrets(
                Stream.of(secrets).map(name -> Payloads.secretRef(name, id(name))).toList());
    return service("web").task(task -> task.withContainerSpec(container));
  }

  public static TaskFixture starting(int slot) {
    return task("web", slot).named("t" + slot).on("n1").observed(TaskState.STARTING);
  }

  public static SecretValue.Wanted wanted(int slot, String secret) {
    return new SecretValue.Wanted(taskId("t" + slot), new SecretId(id(secret)));
  }
}
