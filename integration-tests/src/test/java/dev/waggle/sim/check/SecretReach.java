package dev.waggle.sim.check;

import dev.waggle.agent.core.assign.AssignedWork;
import dev.waggle.agent.core.content.ContentFault;
import dev.waggle.agent.core.content.TaskContent;
import dev.waggle.agent.core.content.TaskInputs;
import dev.waggle.agent.core.task.LocalTask;
import dev.waggle.agent.core.task.TaskAction;
import dev.waggle.model.api.RegistryAuth;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.SecretReference;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.protocol.AssignedTask;
import dev.waggle.sim.world.SimHost;
import dev.waggle.sim.world.Simulation;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A secret or config reaches only nodes that run a task using it, and no such task is started
 * without it. A registry secret reaches only tasks whose image lies below its prefix.
 */
public final class SecretReach {
  /** In a simulation the user of a registry secret is its prefix. */
  private static final Pattern USER = Pattern.compile("\"username\":\"([^\"]+)");

  private final Simulation world;

  public SecretReach(Simulation world) {
    this.world = world;
  }

  /** Asserts after each message that the node has only the secrets and configs of its tasks. */
  public void checkAssigned(SimHost host, AssignedWork work) {
    work.tasks()
        .values()
        .forEach(task ->
            task.logins()
                .forEach(login ->
                    checkLogin(host, login, task.spec().containerOrEmpty().imageOrEmpty())));
    Set<String> secrets =
        named(
            work, container -> container.secretsOrEmpty().stream().map(SecretReference::secretId));
    Set<String> configs =
        named(
            work, container -> container.configsOrEmpty().stream().map(ConfigReference::configId));
    for (Secret secret : work.secrets().values()) {
      world
          .invariants()
          .require(
              secrets.contains(secret.key()),
              host + " knows secret " + secret.name() + ", which no task of it uses");
    }
    for (Config config : work.configs().values()) {
      world
          .invariants()
          .require(
              configs.contains(config.key()),
              host + " knows config " + config.name() + ", which no task of it uses");
    }
  }

  public void checkLogin(SimHost host, String login, String image) {
    Matcher user = USER.matcher(decoded(login));
    if (user.find()) {
      world
          .invariants()
          .require(
              image.startsWith(user.group(1) + "/"),
              host + " has the login of " + user.group(1) + " for the image " + image);
    }
  }

  /** The task's credentials as JSON; empty without any. */
  public static String login(AssignedTask task) {
    return task.registryAuth().map(SecretReach::decoded).orElse("");
  }

  private static String decoded(String login) {
    return new String(RegistryAuth.decode(login), StandardCharsets.UTF_8);
  }

  private static Set<String> named(
      AssignedWork work, Function<ContainerSpec, Stream<Optional<String>>> references) {
    return work.tasks().values().stream()
        .map(task -> task.task().spec().orElse(TaskSpec.EMPTY).containerOrEmpty())
        .flatMap(references)
        .flatMap(Optional::stream)
        .collect(Collectors.toSet());
  }

  /** Asserts before a container start that its secrets and configs are present. */
  public void begins(SimHost host, LocalTask task, TaskAction action, AssignedWork work) {
    if (!(action instanceof TaskAction.Start)) {
      return;
    }
    TaskInputs taskInputs =
        new TaskInputs(
            Optional.of(new TaskInputs.Facts(host.name(), "linux", "x86_64")),
            work.secrets(),
            work.configs());
    try {
      TaskContent.files(task.assigned(), taskInputs);
    } catch (ContentFault fault) {
      world.invariants().require(false, host + " starts " + task.id() + ": " + fault.text());
    }
  }
}
