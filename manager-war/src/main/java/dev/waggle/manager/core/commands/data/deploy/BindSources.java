package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.data.DataGroup;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.object.Node;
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
public final class BindSources {
  /** Limits paths kept after they left the Compose file. A profile or rollback may need them. */
  private static final int MAX_REMEMBERED = 100;

  private final Stack stack;
  private final String directory;
  private List<WrittenBind> binds;

  /** For each relative path, the base directory that it has been resolved against. */
  private final Map<String, String> baseDirs = new TreeMap<>();

  BindSources(Stack stack, String directory, List<WrittenBind> binds) {
    this.stack = stack;
    this.directory = directory;
    this.binds = binds;
    Map<String, String> storedDirs = stack.memory().directories();
    binds.forEach(bind ->
        bind.relative()
            .ifPresent(path ->
                baseDir(storedDirs, path)
                    .or(() -> inferBaseDir(bind, path))
                    .ifPresent(baseDir -> baseDirs.put(path, baseDir))));
    binds.forEach(bind -> bind.relative().ifPresent(path -> baseDirs.putIfAbsent(path, directory)));
  }

  /** Returns the path's base directory, or that of a known path above or below it. */
  private Optional<String> baseDir(Map<String, String> storedDirs, String path) {
    return Optional.ofNullable(storedDirs.get(path))
        .or(() ->
            storedDirs.entrySet().stream()
                .filter(other ->
                    LocalData.overlap(
                        ProjectPaths.resolve(directory, other.getKey()),
                        ProjectPaths.resolve(directory, path)))
                .map(Map.Entry::getValue)
                .findFirst());
  }

  /** Infers the base directory from the source, as {@code docker stack deploy} stores none. */
  private Optional<String> inferBaseDir(WrittenBind bind, String path) {
    if (stack.newest().flatMap(StackRevision::source).isPresent()) {
      return Optional.empty();
    }
    return stack
        .service(bind.service())
        .flatMap(service -> Specs.mountAt(service.spec(), bind.target()))
        .flatMap(Mount::source)
        .filter(source -> source.endsWith("/" + path))
        .map(source -> source.substring(0, source.length() - path.length()));
  }

  /** Returns the absolute sources, resolved against the remembered directories. */
  List<String> paths() {
    return baseDirs.entrySet().stream()
        .map(baseDir -> ProjectPaths.resolve(baseDir.getValue(), baseDir.getKey()))
        .filter(path -> path.startsWith("/"))
        .toList();
  }

  /**
   * Switches a path to the new directory if it is read-only and exists there on a node that its
   * services may use, or if its old source is unused and gone.
   */
  void rebase(DataScan dataScan, List<ServiceSpec> specs) {
    Set<String> writableSources = Specs.writableSources(specs);
    Set<String> mountedSources =
        stack.services().stream()
            .flatMap(service -> Specs.mounts(service.spec()).stream())
            .flatMap(mount -> mount.source().stream())
            .collect(Collectors.toSet());
    baseDirs.replaceAll((path, baseDir) -> {
      String old = ProjectPaths.resolve(baseDir, path);
      String next = ProjectPaths.resolve(directory, path);
      boolean replaced =
          !Specs.overlaps(writableSources, next) && isOnAllowedNode(dataScan, specs, next);
      boolean gone =
          !Specs.overlaps(mountedSources, old)
              && dataScan.of(stack.state(), LocalData.path(old)).isNowhere();
      return replaced || gone ? directory : baseDir;
    });
  }

  private boolean isOnAllowedNode(DataScan dataScan, List<ServiceSpec> specs, String source) {
    List<Node> holders =
        dataScan.of(stack.state(), LocalData.path(source)).filled().keySet().stream()
            .flatMap(id -> stack.state().nodes().get(id).stream())
            .toList();
    return !holders.isEmpty()
        && specs.stream()
            .filter(spec ->
                Specs.mounts(spec).stream()
                    .anyMatch(mount -> mount.source().equals(Optional.of(source))))
            .allMatch(spec -> holders.stream().anyMatch(DataGroup.allowedFor(List.of(spec))));
  }

  ServiceSpec applyTo(ServiceSpec spec, List<Note> notes) {
    ServiceSpec result = spec;
    for (WrittenBind bind : binds) {
      if (bind.service().equals(spec.nameOrEmpty()) && bind.relative().isPresent()) {
        Mount mount = Specs.mountAt(spec, bind.target()).orElseThrow();
        String source = sourceOf(bind.relative().get());
        if (!mount.source().equals(Optional.of(source))) {
          result = Specs.withMount(result, mount.withSource(Optional.of(source)));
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
    return result;
  }

  String sourceOf(String path) {
    return ProjectPaths.resolve(baseDirs.getOrDefault(path, directory), path);
  }

  /** Forgets all other binds. */
  void retain(List<WrittenBind> remaining) {
    binds = remaining;
    baseDirs
        .keySet()
        .retainAll(
            remaining.stream()
                .flatMap(bind -> bind.relative().stream())
                .collect(Collectors.toSet()));
  }

  Map<String, String> directories() {
    return baseDirs;
  }

  /** Merges the stored directories and volumes of two deploys. {@code later} takes precedence. */
  public static StackMemory merge(StackMemory earlier, StackMemory later) {
    Map<String, StackMemory.Replacement> replaced = new TreeMap<>(earlier.replaced());
    replaced.keySet().removeAll(later.directories().keySet());
    return later
        .withDirectories(merged(earlier.directories(), later.directories()))
        .withVolumes(merged(earlier.volumes(), later.volumes()))
        .withReplaced(merged(replaced, later.replaced()));
  }

  private static <T> Map<String, T> merged(Map<String, T> earlier, Map<String, T> later) {
    Map<String, T> all = new TreeMap<>(later);
    earlier.entrySet().stream()
        .filter(old -> !later.containsKey(old.getKey()))
        .limit(MAX_REMEMBERED)
        .forEach(old -> all.put(old.getKey(), old.getValue()));
    return all;
  }
}
