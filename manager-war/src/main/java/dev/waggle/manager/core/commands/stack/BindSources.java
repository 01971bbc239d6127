package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.stack.WrittenBind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Keeps a relative bind mount's source when the stack is deployed from another directory. */
final class BindSources {
  /** Limits paths kept after they left the Compose file. A profile or rollback may need them. */
  private static final int MAX_REMEMBERED = 100;

  private final Stack stack;
  private final String directory;
  private final List<WrittenBind> binds;

  /** For each relative path, the base directory that it has been resolved against. */
  private final Map<String, String> homes = new TreeMap<>();

  BindSources(Stack stack, String directory, List<WrittenBind> binds) {
    this.stack = stack;
    this.directory = directory;
    this.binds = binds;
    Map<String, String> known = stack.memory().directories();
    binds.forEach(
        bind ->
            bind.relative()
                .ifPresent(
                    path ->
                        home(known, path)
                            .or(() -> ofRunning(bind, path))
                            .ifPresent(home -> homes.put(path, home))));
    binds.forEach(bind -> bind.relative().ifPresent(path -> homes.putIfAbsent(path, directory)));
  }

  /** Returns the path's base directory, or that of a known path above or below it. */
  private static Optional<String> home(Map<String, String> known, String path) {
    return Optional.ofNullable(known.get(path))
        .or(
            () ->
                known.entrySet().stream()
                    .filter(other -> LocalData.overlap(other.getKey(), path))
                    .map(Map.Entry::getValue)
                    .findFirst());
  }

  /** Infers the base directory from the source, as {@code docker stack deploy} stores none. */
  private Optional<String> ofRunning(WrittenBind bind, String path) {
    return stack
        .service(bind.service())
        .filter(any -> stack.newest().flatMap(StackRevision::source).isEmpty())
        .flatMap(service -> Specs.mountAt(service.spec(), bind.target()))
        .flatMap(Mount::source)
        .filter(source -> source.endsWith("/" + path))
        .map(source -> source.substring(0, source.length() - path.length()));
  }

  /** Returns the absolute sources, resolved against the remembered directories. */
  List<String> paths() {
    return homes.entrySet().stream()
        .map(home -> ProjectPaths.resolve(home.getValue(), home.getKey()))
        .filter(path -> path.startsWith("/"))
        .toList();
  }

  /**
   * Switches a path to the new directory if it is read-only and exists there, or if its old source
   * is unused and gone.
   */
  void release(DataSurvey survey, Set<String> written) {
    Set<String> running =
        stack.services().stream()
            .flatMap(service -> Specs.mounts(service.spec()).stream())
            .flatMap(mount -> mount.source().stream())
            .collect(Collectors.toSet());
    homes.replaceAll(
        (path, home) -> {
          String old = ProjectPaths.resolve(home, path);
          String next = ProjectPaths.resolve(directory, path);
          boolean replaced =
              !Specs.overlaps(written, next)
                  && survey.of(stack.state(), LocalData.path(next)).copies() > 0;
          boolean gone =
              !Specs.overlaps(running, old)
                  && survey.of(stack.state(), LocalData.path(old)).isNowhere();
          return replaced || gone ? directory : home;
        });
  }

  ServiceSpec applyTo(ServiceSpec spec, List<Note> notes) {
    ServiceSpec kept = spec;
    for (WrittenBind bind : binds) {
      if (bind.service().equals(spec.nameOrEmpty()) && bind.relative().isPresent()) {
        Mount mount = Specs.mountAt(spec, bind.target()).orElseThrow();
        String source =
            ProjectPaths.resolve(
                homes.getOrDefault(bind.relative().get(), directory), bind.relative().get());
        if (!mount.source().equals(Optional.of(source))) {
          kept = Specs.withMount(kept, mount.withSource(Optional.of(source)));
          notes.add(
              bind.place()
                  .withMessage(
                      Note.Level.INFO,
                      Printable.line(
                          "stays at %s, where its data is. To use %s, write that absolute path"
                              .formatted(source, mount.source().orElse("")))));
        }
      }
    }
    return kept;
  }

  Map<String, String> directories() {
    return homes;
  }

  /** Merges the stored directories and volumes of two deploys. {@code later} takes precedence. */
  static StackMemory after(StackMemory earlier, StackMemory later) {
    return new StackMemory(
        later.rules(),
        merged(earlier.directories(), later.directories()),
        merged(earlier.volumes(), later.volumes()));
  }

  private static Map<String, String> merged(
      Map<String, String> earlier, Map<String, String> later) {
    Map<String, String> all = new TreeMap<>(later);
    earlier.entrySet().stream()
        .filter(old -> !later.containsKey(old.getKey()))
        .limit(MAX_REMEMBERED)
        .forEach(old -> all.put(old.getKey(), old.getValue()));
    return all;
  }
}
