package dev.waggle.cli.migrate;

import dev.waggle.cli.migrate.Step.Action;
import dev.waggle.cli.migrate.Step.Kind;
import dev.waggle.cli.migrate.Step.Write;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.validation.SpecNormalizer;
import dev.waggle.model.validation.SpecValidator;
import dev.waggle.model.validation.Violation;
import dev.waggle.node.EngineSocketPlugins;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Plans the import of configs, which are copied, and of secrets, whose data no API returns. */
final class PayloadSteps {
  private static final int MACHINES_OFFERED = 2;

  private PayloadSteps() {}

  static List<Step> of(Inventory docker, Inventory waggle) {
    return Stream.concat(
            docker.configs().stream().map(config -> config(config.spec(), waggle)),
            docker.secrets().stream().map(secret -> secret(secret.spec(), waggle)))
        .toList();
  }

  private static Step config(ConfigSpec spec, Inventory waggle) {
    String name = spec.nameOrEmpty();
    Optional<ConfigSpec> existing = waggle.config(name).map(config -> config.spec());
    if (existing.isPresent()) {
      return Step.ofDiff(
          Kind.CONFIG, name, Differences.between(SpecNormalizer.config(spec), existing.get()));
    }
    Optional<Violation> fault = SpecValidator.config(spec);
    return fault.isPresent()
        ? Step.of(Kind.CONFIG, name, Action.REFUSED, fault.get().text())
        : Step.of(Kind.CONFIG, name, Action.CREATE, "")
            .withWrites(Write.post("/configs/create", spec));
  }

  private static Step secret(SecretSpec spec, Inventory waggle) {
    String name = spec.nameOrEmpty();
    Optional<SecretSpec> existing = waggle.secret(name).map(Secret::spec);
    if (existing.isPresent()) {
      return Step.ofDiff(
          Kind.SECRET, name, Differences.between(SpecNormalizer.secret(spec), existing.get()));
    }
    if (spec.driverName().isPresent()) {
      return Step.of(Kind.SECRET, name, Action.CREATE, "")
          .withNotes(
              List.of(
                  "Every manager needs the plugin " + Text.quoted(spec.driverName().get()) + ".",
                  "If it mounts docker.sock, " + EngineSocketPlugins.REMEDY + "."))
          .withWrites(Write.post("/secrets/create", spec));
    }
    StringBuilder line = new StringBuilder("  docker secret create");
    new TreeMap<>(spec.labelsOrEmpty())
        .forEach((key, value) -> line.append(" -l ").append(Text.quoted(key + "=" + value)));
    spec.templating()
        .flatMap(Driver::name)
        .ifPresent(driver -> line.append(" --template-driver ").append(Text.quoted(driver)));
    return Step.of(Kind.SECRET, name, Action.BRING, "")
        .withNotes(List.of(line + " " + Text.quoted(name) + " " + file(name)));
  }

  /** Returns instructions for copying each stored secret out of a running Docker task. */
  static List<Step> secretCopySteps(Inventory docker) {
    return docker.secrets().stream()
        .filter(secret -> secret.spec().driver().isEmpty())
        .map(secret ->
            Step.of(Kind.SECRET, secret.spec().nameOrEmpty(), Action.BRING, "")
                .withNotes(fetch(secret, docker)))
        .toList();
  }

  /** Offers the command for more than one machine, because the first may be unreachable. */
  private static List<String> fetch(Secret secret, Inventory docker) {
    Map<String, Inventory.PlacedTask> byHost = new LinkedHashMap<>();
    docker.services().stream()
        .filter(service ->
            References.container(service.spec()).secretsOrEmpty().stream()
                .anyMatch(used -> used.secretId().equals(Optional.of(secret.key()))))
        .flatMap(service -> docker.tasksOf(service).stream())
        .filter(Inventory.PlacedTask::running)
        .forEach(task -> byHost.putIfAbsent(task.hostname(), task));
    if (byHost.isEmpty()) {
      return List.of("No running task has it. Use your own copy.");
    }
    List<String> notes = new ArrayList<>();
    if (secret.spec().templating().isPresent()) {
      notes.add("It is a template. A task has only the result.");
    }
    String prefix = "If you have no copy, run as root on ";
    for (Inventory.PlacedTask task : byHost.values().stream().limit(MACHINES_OFFERED).toList()) {
      notes.add(prefix + task.hostname() + ":");
      notes.add(fetch(secret, task));
      prefix = "Or on ";
    }
    return notes;
  }

  /**
   * Returns a command that copies the host file which the engine mounts into the task. Other ways
   * fail: the image may have no {@code cat}, {@code docker cp} gets an empty file, and below {@code
   * /proc/PID/root} a link such as {@code /var/run} leads to the host's files. If the source is
   * missing, {@code install} writes nothing.
   */
  private static String fetch(Secret secret, Inventory.PlacedTask task) {
    return "  install -m 600 \"$(dirname \"$(docker inspect -f '{{.HostnamePath}}' %s)\")\"/mounts/secrets/%s %s"
        .formatted(
            Text.quoted(task.container()),
            Text.quoted(secret.key()),
            file(secret.spec().nameOrEmpty()));
  }

  private static String file(String name) {
    return Text.quoted(name + ".secret");
  }
}
