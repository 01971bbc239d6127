package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.commands.payload.StackPayloads;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.ConfigSpec;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.spec.PayloadSpec;
import dev.waggle.model.spec.container.ConfigReference;
import dev.waggle.model.spec.container.FileTarget;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.DirectoryArchive;
import dev.waggle.model.stack.DirectoryUse;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.PayloadOrigin;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.StackMemory.Replacement;
import dev.waggle.model.stack.WrittenBind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Replaces the binds of directories in a stack's specs, as {@link DirectoryChoice} says. */
final class SentDirectories {
  private final Stack stack;
  private final BindSources sources;
  private final Map<String, ClientDirectory> found;
  private final List<PayloadOrigin> supplies;
  private final List<Note> notes;
  private final Map<String, ConfigSpec> configs = new TreeMap<>();
  private final Map<String, Replacement> replaced = new TreeMap<>();
  private final Map<String, List<String>> unmounted = new TreeMap<>();

  SentDirectories(
      Stack stack,
      BindSources sources,
      Map<String, ClientDirectory> found,
      List<PayloadOrigin> supplies,
      List<Note> notes) {
    this.stack = stack;
    this.sources = sources;
    this.found = found;
    this.supplies = supplies;
    this.notes = notes;
  }

  /** The paths that the nodes must be asked for. */
  List<String> paths() {
    List<String> paths = new ArrayList<>(sources.paths());
    sources
        .directories()
        .keySet()
        .forEach(path ->
            Optional.ofNullable(found.get(path))
                .flatMap(ClientDirectory::codeFile)
                .ifPresent(file -> paths.add(sources.sourceOf(path) + "/" + file)));
    return paths;
  }

  /** Returns whether the bind is gone from the specs. */
  boolean replace(WrittenBind bind, List<ServiceSpec> specs, DataScan dataScan) {
    DirectoryUse use = bind.use().orElse(null);
    if (use == null) {
      return false;
    }
    String path = bind.relative().orElseThrow();
    if (found.getOrDefault(path, ClientDirectory.UNREAD).file()) {
      return false;
    }
    DirectoryChoice.Outcome outcome = choice(bind, use, dataScan).decide();
    if (outcome.replacement().isPresent() || outcome.level() == Note.Level.WARNING) {
      notes.remove(bind.notCopied());
    }
    if (outcome.level() == Note.Level.ERROR) {
      throw refusal(bind, outcome.text());
    }
    if (!outcome.text().isEmpty()) {
      notes.add(note(bind, outcome.level(), outcome.text()));
    }
    outcome
        .replacement()
        .ifPresent(replacement -> {
          replaced.put(path, replacement);
          if (replacement == Replacement.IMAGE) {
            unmounted.computeIfAbsent(bind.service(), _ -> new ArrayList<>()).add(bind.target());
          }
          Optional<ConfigSpec> config =
              replacement == Replacement.CONFIG
                  ? Optional.of(configs.computeIfAbsent(use.config(), name -> config(bind, name)))
                  : Optional.empty();
          specs.replaceAll(spec ->
              spec.nameOrEmpty().equals(bind.service())
                  ? withoutBind(spec, bind.target(), config)
                  : spec);
        });
    return outcome.replacement().isPresent();
  }

  DirectoryChoice choice(WrittenBind bind, DirectoryUse use, DataScan dataScan) {
    String path = bind.relative().orElseThrow();
    return new DirectoryChoice(
        stack, dataScan, path, sources.sourceOf(path), use, Optional.ofNullable(found.get(path)));
  }

  Collection<ConfigSpec> configs() {
    return configs.values();
  }

  /** By service, the targets where the image's code stands in for a bind. */
  Map<String, List<String>> unmounted() {
    return unmounted;
  }

  Map<String, Replacement> replaced() {
    return replaced;
  }

  private ConfigSpec config(WrittenBind bind, String name) {
    Optional<Payload> stored =
        StackPayloads.current(stack.state(), false, name).flatMap(PayloadSpec::data);
    Optional<Payload> sent =
        bind.relative().map(found::get).flatMap(ClientDirectory::archive).or(() -> stored);
    DirectoryArchive archive =
        sent.flatMap(DirectoryArchive::unpack)
            .orElseThrow(() ->
                refusal(bind, "is missing or damaged: run \"waggle stack deploy\" where it is"));
    List<String> links =
        archive.entries().entrySet().stream()
            .filter(entry ->
                entry.getValue().kind() == DirectoryArchive.Kind.LINK
                    && !ProjectPaths.isInside(
                        ProjectPaths.resolve(
                            ProjectPaths.parent(entry.getKey()), entry.getValue().text())))
            .map(Map.Entry::getKey)
            .toList();
    if (!links.isEmpty()) {
      notes.add(
          note(
              bind,
              Note.Level.INFO,
              "has links that lead out of it: %s. As in a bind, they point into the container. To send such a file, copy it in"
                  .formatted(Words.names(links))));
    }
    Optional<DirectoryArchive> before = stored.flatMap(DirectoryArchive::unpack);
    List<String> kept =
        before.map(old -> PrivateFiles.keepLacking(stack, name, old, archive)).orElse(List.of());
    if (!kept.isEmpty()) {
      sent = Optional.of(archive.pack());
      notes.add(
          note(
              bind,
              Note.Level.INFO,
              "keeps the private %s, which this checkout lacks. To remove such a file, first deploy it empty"
                  .formatted(Words.names(kept))));
    }
    // Another client may compress the same files to other bytes.
    boolean isUnchanged = before.equals(Optional.of(archive));
    supplies.stream()
        .filter(supply -> supply.secret() && supply.input().kind() == Input.Kind.FILE)
        .map(supply -> supply.input().name())
        .filter(file ->
            archive.entries().containsKey(ProjectPaths.relative("/" + archive.path(), "/" + file)))
        .map(file ->
            note(
                bind,
                Note.Level.WARNING,
                "holds the secret " + file + ", and a config can be read back: move that file out"))
        .forEach(note -> {
          // What is deployed already must not hold up another change.
          if (!isUnchanged) {
            throw RejectedException.badParameter(note.format());
          }
          notes.add(note);
        });

    return new ConfigSpec(
        Optional.of(name),
        Optional.of(Map.of(Labels.STACK, stack.name())),
        isUnchanged ? stored : sent,
        Optional.empty(),
        Extra.NONE);
  }

  private static ServiceSpec withoutBind(
      ServiceSpec spec, String target, Optional<ConfigSpec> config) {
    TaskSpec task = spec.taskTemplateOrEmpty();
    List<Mount> mounts = new ArrayList<>(Specs.mounts(spec));
    Specs.mountAt(spec, target).ifPresent(mounts::remove);
    List<ConfigReference> references = new ArrayList<>(task.containerOrEmpty().configsOrEmpty());
    FileTarget file =
        new FileTarget(
            Optional.of(LocalData.normalized(target)),
            Optional.of("0"),
            Optional.of("0"),
            Optional.of(FileTarget.DIRECTORY_MODE),
            Extra.NONE);
    config.ifPresent(one ->
        references.add(
            new ConfigReference(
                Optional.of(file), Optional.empty(), Optional.empty(), one.name(), Extra.NONE)));
    references.sort(Comparator.comparing(one -> one.configName().orElse("")));
    return spec.withTaskTemplate(
        task.withContainerSpec(
            task.containerOrEmpty().withMounts(mounts).withConfigs(Optional.of(references))));
  }

  static Note note(WrittenBind bind, Note.Level level, String text) {
    String path = bind.relative().orElseThrow();
    String shown =
        path.equals(".")
            ? "the project's directory"
            : ProjectPaths.isInside(path) ? "./" + path : path;
    return bind.place().withMessage(level, Printable.line(shown + " " + text));
  }

  static RejectedException refusal(WrittenBind bind, String text) {
    return RejectedException.badParameter(note(bind, Note.Level.ERROR, text).format());
  }
}
