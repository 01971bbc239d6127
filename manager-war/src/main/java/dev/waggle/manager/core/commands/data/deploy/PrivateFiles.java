package dev.waggle.manager.core.commands.data.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.commands.stack.desired.DesiredStack;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.deciders.stack.StackFields;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.manager.core.state.lookup.PayloadReferences;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Service;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.SecretSpec;
import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.ContainerSpec;
import dev.waggle.model.spec.container.FileTarget;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.DirectoryArchive;
import dev.waggle.model.stack.DirectoryArchive.Entry;
import dev.waggle.model.stack.DirectoryArchive.Kind;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.validation.SpecNormalizer;
import dev.waggle.model.validation.SpecValidator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives each private file that a deploy sends to its service's user, and closes it to all others.
 * One in a directory gets a config of its own, which covers it, because a directory has no modes.
 * What is closed stays so: git and the console know no modes.
 *
 * @param mounted the path of each mounted file, by the name of its config
 */
public record PrivateFiles(
    Stack stack, Map<String, ClientDirectory> found, Map<String, String> mounted) {
  private static final int MAX_COVERS = 100;
  private static final int OTHERS_READ = 04;
  private static final Pattern NUMERIC_USER = Pattern.compile("(?:root|(\\d{1,9}))(?::.*)?");

  /** A file that a service sees, and the config that holds it once it is closed. */
  private record Sent(String path, String target, long mode, ConfigSpec config) {}

  /** Closes the files of these services. */
  public DesiredStack applyTo(DesiredStack wanted, Predicate<String> services) {
    Set<String> closed = closedConfigs(stack.services().stream());
    List<ServiceSpec> specs = new ArrayList<>(wanted.services());
    Set<PayloadSpec> payloads = new LinkedHashSet<>(wanted.payloads());
    List<Note> notes = new ArrayList<>(wanted.notes());
    for (ServiceSpec spec : wanted.services()) {
      String name = spec.nameOrEmpty();
      Note place = wanted.places().getOrDefault(name, Note.warning(""));
      List<Sent> all = services.test(name) ? privateFiles(spec, wanted, closed) : List.of();
      Set<String> own = closedConfigs(stack.service(name).stream());
      List<Sent> closing =
          all.stream().filter(file -> own.contains(file.config().nameOrEmpty())).toList();
      if (closing.size() < all.size() && keepsTasks(close(spec, closing, place), wanted)) {
        String text =
            "all users in the container can still read the private %s. The next change of the service closes that%s"
                .formatted(
                    paths(all.stream().filter(file -> !closing.contains(file)).toList()),
                    reader(spec).isPresent() ? "" : ", and needs a numeric user, or secrets");
        notes.add(place.withMessage(Note.Level.WARNING, text).asAdvice());
        all = closing;
      }
      specs.set(specs.indexOf(spec), close(spec, all, place));
      all.forEach(file -> payloads.add(file.config()));
    }
    return wanted.withServices(specs).withPayloads(List.copyOf(payloads)).withNotes(notes);
  }

  /** Adds the closed files that a checkout lacks, as it does if git ignores them. Names them. */
  static List<String> keepLacking(
      Stack stack, String config, DirectoryArchive stored, DirectoryArchive sent) {
    Set<String> closed = closedConfigs(stack.services().stream());
    List<String> kept = new ArrayList<>();
    stored
        .entries()
        .forEach((name, entry) -> {
          if (closed.contains(coverName(config, name)) && add(sent, name, entry)) {
            kept.add(name);
          }
        });
    return kept;
  }

  private static boolean add(DirectoryArchive archive, String name, Entry entry) {
    if (name.contains("/")) {
      add(archive, ProjectPaths.parent(name), Entry.empty(Kind.DIRECTORY));
    }
    return archive.canAdd(name) && archive.entries().put(name, entry) == null;
  }

  private List<Sent> privateFiles(ServiceSpec spec, DesiredStack wanted, Set<String> closed) {
    List<Sent> files = new ArrayList<>();
    for (ConfigReference used : container(spec).configsOrEmpty()) {
      String name = used.configName().orElse("");
      ConfigSpec config = (ConfigSpec) payload(wanted, false, name).orElse(null);
      if (config == null) {
        continue;
      }
      FileTarget file = used.file().orElseThrow();
      String target = file.name().orElse("");
      String path = mounted.get(name);
      if (file.isDirectory()) {
        config
            .data()
            .flatMap(DirectoryArchive::unpack)
            .ifPresent(archive -> files.addAll(covers(spec, target, config, archive, closed)));
      } else if (path != null && (closed.contains(name) || isPrivate(path, "."))) {
        files.add(new Sent(path, target, file.mode().orElseThrow() & 0700, config));
      }
    }
    return files;
  }

  private List<Sent> covers(
      ServiceSpec spec,
      String directory,
      ConfigSpec config,
      DirectoryArchive archive,
      Set<String> closed) {
    List<Sent> files = new ArrayList<>();
    archive
        .entries()
        .forEach((name, entry) -> {
          String cover = coverName(config.nameOrEmpty(), name);
          String target = ProjectPaths.resolve(directory, "./" + name);
          if (entry.kind() != Kind.LINK
              && entry.bytes().size() > 0
              && (closed.contains(cover) || isPrivate(archive.path(), name))
              && !isHidden(spec, directory, target)) {
            files.add(
                new Sent(
                    ProjectPaths.resolve(archive.path(), "./" + name),
                    target,
                    entry.kind() == Kind.EXECUTABLE ? 0500 : 0400,
                    new ConfigSpec(
                        Optional.of(cover),
                        config.labels(),
                        Optional.of(entry.bytes()),
                        Optional.empty(),
                        Extra.NONE)));
          }
        });
    return files;
  }

  private boolean isPrivate(String source, String name) {
    return found.getOrDefault(source, ClientDirectory.UNREAD).privateFiles().stream()
        .anyMatch(one -> one.equals(".") || ProjectPaths.contains("/" + one, "/" + name));
  }

  /** Whether another mount in the directory lies over the file. */
  private static boolean isHidden(ServiceSpec spec, String directory, String file) {
    ContainerSpec container = container(spec);
    return Stream.of(
            container.mountsOrEmpty().stream().map(Mount::target),
            container.configsOrEmpty().stream().map(used -> used.file().flatMap(FileTarget::name)),
            container.secretsOrEmpty().stream()
                .map(used ->
                    used.file()
                        .flatMap(FileTarget::name)
                        .map(name -> ProjectPaths.resolve("/run/secrets", name))))
        .flatMap(targets -> targets.flatMap(Optional::stream))
        .map(target -> ProjectPaths.resolve("/", target))
        .anyMatch(other ->
            ProjectPaths.contains(other, file) && !ProjectPaths.contains(other, directory));
  }

  /** Like the directory's name, with another hash. Changing this opens closed files. */
  private static String coverName(String directory, String entry) {
    String hash = UUID.nameUUIDFromBytes((directory + "/" + entry).getBytes(UTF_8)).toString();
    return directory.replaceFirst("-\\w+$", "") + hash.substring(23);
  }

  private static ServiceSpec close(ServiceSpec spec, List<Sent> files, Note place) {
    if (files.isEmpty()) {
      return spec;
    }
    String problem = "";
    if (reader(spec).isEmpty()) {
      problem = "its reader is not known. Set user to that reader's number, such as \"0\" for root";
    } else if (files.size() > MAX_COVERS
        || files.stream()
            .anyMatch(
                file -> file.config().data().orElseThrow().size() >= SpecValidator.CONFIG_LIMIT)) {
      problem =
          "only %s files that fit into a config can be closed. Move some out".formatted(MAX_COVERS);
    }
    if (!problem.isEmpty()) {
      String text =
          "mounts the private %s, and %s, or mount it with secrets. If it is no secret and was never closed, run \"chmod -R a+rX\" on the mount's source"
              .formatted(paths(files), problem);
      throw RejectedException.badParameter(place.withMessage(Note.Level.ERROR, text).format());
    }
    List<ConfigReference> references = new ArrayList<>(container(spec).configsOrEmpty());
    for (Sent file : files) {
      Optional<String> target = Optional.of(file.target());
      references.removeIf(used -> used.file().flatMap(FileTarget::name).equals(target));
      FileTarget closed =
          new FileTarget(
              target, reader(spec), Optional.of("0"), Optional.of(file.mode()), Extra.NONE);
      references.add(
          new ConfigReference(
              Optional.of(closed),
              Optional.empty(),
              Optional.empty(),
              file.config().name(),
              Extra.NONE));
    }
    references.sort(Comparator.comparing(used -> used.configName().orElse("")));
    return spec.withTaskTemplate(
        spec.taskTemplateOrEmpty()
            .withContainerSpec(container(spec).withConfigs(Optional.of(references))));
  }

  /** Without {@code user}, an image that starts as root may read the file as another user. */
  private static Optional<String> reader(ServiceSpec spec) {
    return container(spec)
        .user()
        .map(NUMERIC_USER::matcher)
        .filter(Matcher::matches)
        .map(user -> Objects.requireNonNullElse(user.group(1), "0"));
  }

  /** A new mode alone restarts nothing, so that an unchanged stack of 0.6 has an empty plan. */
  private boolean keepsTasks(ServiceSpec spec, DesiredStack wanted) {
    ServiceSpec next =
        SpecNormalizer.service(PayloadReferences.resolved(stack.state(), spec), () -> "");
    BiPredicate<Boolean, Optional<String>> isCurrent =
        (secret, name) ->
            payload(wanted, secret, name.orElse("")).stream()
                .allMatch(sent ->
                    StackPayloads.current(stack.state(), secret, sent.nameOrEmpty())
                        .filter(sent::hasContentOf)
                        .isPresent());
    return container(spec).secretsOrEmpty().stream()
            .allMatch(used -> isCurrent.test(true, used.secretName()))
        && container(spec).configsOrEmpty().stream()
            .allMatch(used -> isCurrent.test(false, used.configName()))
        && stack
            .service(spec.nameOrEmpty())
            .map(running -> stack.withNames(running.spec()))
            .filter(running ->
                StackFields.of(
                        running, running.withTaskTemplate(stack.withNames(next).taskTemplate()))
                    .isEmpty())
            .isPresent();
  }

  private static Optional<PayloadSpec> payload(DesiredStack wanted, boolean secret, String name) {
    return wanted.payloads().stream()
        .filter(one -> (one instanceof SecretSpec) == secret && one.nameOrEmpty().equals(name))
        .findFirst();
  }

  private static Set<String> closedConfigs(Stream<Service> services) {
    return services
        .flatMap(service -> container(service.spec()).configsOrEmpty().stream())
        .filter(used -> (used.file().flatMap(FileTarget::mode).orElse(0444L) & OTHERS_READ) == 0)
        .flatMap(used -> used.configName().stream())
        .collect(Collectors.toSet());
  }

  private static String paths(List<Sent> files) {
    return Printable.line(Words.names(files.stream().map(Sent::path).distinct().toList()));
  }

  private static ContainerSpec container(ServiceSpec spec) {
    return spec.taskTemplateOrEmpty().containerOrEmpty();
  }
}
