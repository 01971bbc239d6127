package dev.waggle.agent.core.content;

import dev.waggle.agent.core.content.FileTargets.Reference;
import dev.waggle.model.id.ConfigId;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.SecretId;
import dev.waggle.model.object.Config;
import dev.waggle.model.object.Secret;
import dev.waggle.model.spec.Driver;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.FileTarget;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.stack.DirectoryArchive;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.task.PayloadErrors;
import dev.waggle.model.template.SpecTemplates;
import dev.waggle.model.template.Template;
import dev.waggle.model.template.TemplateException;
import dev.waggle.model.template.TemplateScope;
import dev.waggle.protocol.AssignedTask;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Expands a task's templates and builds its files, from only the secrets that its spec names. */
public final class TaskContent {
  private static final String GOLANG = "golang";

  private final AssignedTask assigned;
  private final ContainerSpec container;
  private final TaskInputs taskInputs;

  private TaskContent(AssignedTask assigned, TaskInputs taskInputs) {
    this.assigned = assigned;
    this.container = assigned.spec().containerOrEmpty();
    this.taskInputs = taskInputs;
  }

  /**
   * The task with the templates of its spec expanded.
   *
   * @throws ContentFault fatal for an invalid template; temporary while node facts are missing
   */
  public static AssignedTask expanded(AssignedTask task, TaskInputs taskInputs) {
    return new TaskContent(task, taskInputs).expanded();
  }

  /**
   * The files of the task's secrets and configs, in the order of {@link FileTargets}.
   *
   * @param task as it was assigned, with its templates
   * @throws ContentFault if a secret or config is missing, or its template or owner is invalid
   */
  public static List<ContainerFile> files(AssignedTask task, TaskInputs taskInputs) {
    TaskContent content = new TaskContent(task, taskInputs);
    List<ContainerFile> files = new ArrayList<>();
    FileTargets.references(content.container)
        .forEach(reference -> files.add(content.file(files.size(), reference)));
    return List.copyOf(files);
  }

  private AssignedTask expanded() {
    if (!SpecTemplates.hasAny(container)) {
      return assigned;
    }
    TaskSpec spec = assigned.spec();
    try {
      ContainerSpec expanded =
          SpecTemplates.expanded(container, TaskScope.of(assigned, taskInputs));
      return assigned.withTask(assigned.task().withSpec(spec.withContainerSpec(expanded)));
    } catch (TemplateException e) {
      throw ContentFault.fatal(e.text());
    }
  }

  private ContainerFile file(int index, Reference reference) {
    FileTarget file = reference.file();
    Payload bytes = reference.secret() ? secret(reference.id()) : config(reference.id());
    return new ContainerFile(
        index,
        parseId(file.uid()),
        parseId(file.gid()),
        (int) (file.mode().orElse(0L) & 07777),
        bytes,
        file.isDirectory() && !reference.secret()
            ? Optional.of(directory(reference.path(), bytes))
            : Optional.empty());
  }

  /**
   * Unpacks a config, and adds mount points: the engine cannot create them in a read-only mount.
   */
  private DirectoryArchive directory(String target, Payload bytes) {
    DirectoryArchive archive =
        DirectoryArchive.unpack(bytes)
            .orElseThrow(() ->
                ContentFault.fatal(
                    "the config at " + target + " is no directory: give it a mode such as 0444"));
    BiConsumer<String, Boolean> add =
        (point, isDirectory) ->
            addMissing(
                archive,
                ProjectPaths.relative(target, ProjectPaths.resolve("/", point)),
                isDirectory);
    FileTargets.references(container)
        .forEach(other -> add.accept(other.path(), other.file().isDirectory()));
    expanded()
        .spec()
        .containerOrEmpty()
        .mountsOrEmpty()
        .forEach(mount ->
            add.accept(
                mount.target().orElse(""),
                !DirectoryArchive.isNamedLikeFile(mount.source().orElse(""))));
    return archive;
  }

  private static void addMissing(DirectoryArchive archive, String name, boolean isDirectory) {
    if (name.contains("/")) {
      addMissing(archive, name.substring(0, name.lastIndexOf('/')), true);
    }
    if (archive.canAdd(name)) {
      archive
          .entries()
          .put(
              name,
              DirectoryArchive.Entry.empty(
                  isDirectory ? DirectoryArchive.Kind.DIRECTORY : DirectoryArchive.Kind.FILE));
    }
  }

  private static int parseId(Optional<String> text) {
    try {
      return Integer.parseInt(text.orElse(""));
    } catch (NumberFormatException _) {
      throw ContentFault.fatal("strconv.Atoi: parsing \"" + text.orElse("") + "\": invalid syntax");
    }
  }

  private Payload secret(String id) {
    Secret secret = storedSecret(id);
    return templated(secret.spec().templating(), secret.spec().data(), "secret " + id);
  }

  private Payload config(String id) {
    Config config = storedConfig(id);
    return templated(config.spec().templating(), config.spec().data(), "config " + id);
  }

  private Secret storedSecret(String id) {
    return Optional.of(id)
        .filter(Ids::isWellFormed)
        .map(SecretId::new)
        .map(taskInputs.secrets()::get)
        .filter(secret -> secret.spec().driver().isEmpty()) // else its value was not fetched
        .orElseThrow(() -> missing("secret", id));
  }

  private Config storedConfig(String id) {
    return Optional.of(id)
        .filter(Ids::isWellFormed)
        .map(ConfigId::new)
        .map(taskInputs.configs()::get)
        .orElseThrow(() -> missing("config", id));
  }

  static ContentFault missing(String kind, String id) {
    return ContentFault.fatal(
        "unable to get " + kind + " from " + kind + " store: " + kind + " " + id + " not found");
  }

  private Payload templated(Optional<Driver> driver, Optional<Payload> data, String what) {
    Payload plain = data.orElseGet(() -> Payload.of(new byte[0]));
    if (driver.isEmpty()) {
      return plain;
    }
    String store = what.substring(0, what.indexOf(' '));
    String prefix =
        "unable to get " + store + " from " + store + " store: failed to expand templated " + what;
    if (!driver.get().name().orElse("").equals(GOLANG)) {
      throw ContentFault.fatal(prefix + ": unrecognized template type");
    }
    try {
      return Payload.owning(Template.expand(plain.bytes(), payloadScope()));
    } catch (TemplateException e) {
      throw ContentFault.fatal(PayloadErrors.withoutContent(prefix + ": " + e.text()));
    }
  }

  /** Precomputes the lookups, because a template loop may call these functions many times. */
  private TemplateScope payloadScope() {
    Map<String, String> variables = variables();
    Function<String, String> secrets = idsByTarget(true);
    Function<String, String> configs = idsByTarget(false);
    // Return the raw bytes even of a templated secret or config: expansion is not recursive.
    return TaskScope.of(assigned, taskInputs)
        .withFunctions(
            secrets.andThen(id -> bytesOf(storedSecret(id).spec().data())),
            configs.andThen(id -> bytesOf(storedConfig(id).spec().data())),
            name -> variables.getOrDefault(name, "").getBytes(StandardCharsets.UTF_8));
  }

  private Function<String, String> idsByTarget(boolean secret) {
    Map<String, String> ids = new TreeMap<>();
    FileTargets.references(container)
        .filter(used -> used.secret() == secret)
        .forEach(
            used -> used.file().name().ifPresent(target -> ids.putIfAbsent(target, used.id())));
    return target -> {
      String id = ids.get(target);
      if (id == null) {
        throw new IllegalArgumentException(
            (secret ? "secret" : "config") + " target " + target + " not found");
      }
      return id;
    };
  }

  private static byte[] bytesOf(Optional<Payload> data) {
    return data.map(Payload::bytes).orElseGet(() -> new byte[0]);
  }

  /** Returns the container's environment, with its templates expanded. */
  private Map<String, String> variables() {
    ContainerSpec expandedSpec = expanded().spec().containerOrEmpty();
    Map<String, String> variables = new TreeMap<>();
    expandedSpec.env().orElse(List.of()).stream()
        .map(line -> line.split("=", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> variables.putIfAbsent(parts[0], parts[1]));
    return variables;
  }
}
