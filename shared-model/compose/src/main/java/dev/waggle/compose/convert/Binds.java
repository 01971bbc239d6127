package dev.waggle.compose.convert;

import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.WrittenBind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Collects the bind mounts of all services, as written in the Compose files. */
final class Binds {
  /** Files that programs write: databases, logs, and state such as Traefik's certificates. */
  private static final Pattern DATA_FILE =
      Pattern.compile(
          "(?i)(\\.(db3?|sqlite3?|duckdb|rdb|log)|(^|[-_./])(acme|data|db|state)\\.json)$");

  private final Set<String> writablePaths;
  private final Conversion stack;
  private final List<Bind> all = new ArrayList<>();

  private record Bind(String service, Value mount, Optional<String> relative) {}

  /**
   * @param priorBinds the relative paths that earlier deploys bind-mounted
   */
  Binds(Conversion stack, Set<String> priorBinds) {
    this.stack = stack;
    writablePaths =
        stack.root.get("services").entries().values().stream()
            .flatMap(service -> service.get("volumes").items().stream())
            .filter(mount -> mount.text("type").equals("bind") && !mount.get("read_only").is(true))
            .filter(mount -> priorBinds.contains(pathOf(mount)) || isData(mount))
            .map(Binds::pathOf)
            .collect(Collectors.toSet());
  }

  private static String pathOf(Value mount) {
    return ProjectPaths.resolve("", mount.text("source"));
  }

  static boolean isData(Value mount) {
    return DirectoryUses.saysRw(mount)
        || DATA_FILE.matcher(mount.text("source")).find()
        || DATA_FILE.matcher(mount.text("target")).find();
  }

  /** Whether tasks may write to the path, which must then stay a writable bind mount. */
  boolean staysWritable(String path) {
    return writablePaths.contains(path);
  }

  void add(String service, Value mount, Optional<String> relative) {
    all.add(new Bind(service, mount, relative));
  }

  List<WrittenBind> all(Payloads payloads) {
    DirectoryUses uses = new DirectoryUses(stack, payloads);
    return all.stream()
        .map(bind ->
            new WrittenBind(
                bind.service(),
                bind.mount().text("target"),
                bind.relative(),
                bind.mount().node().isScalar(),
                bind.mount().node().note(Note.Level.INFO, ""),
                bind.relative().flatMap(path -> uses.of(path, bind.mount()))))
        .toList();
  }
}
