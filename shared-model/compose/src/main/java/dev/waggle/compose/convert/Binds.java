package dev.waggle.compose.convert;

import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.WrittenBind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects the bind mounts of all services, as written in the Compose files. */
final class Binds {
  private final Set<String> writablePaths;
  private final List<WrittenBind> all = new ArrayList<>();

  /**
   * @param priorBinds the relative paths that earlier deploys bind-mounted
   */
  Binds(Conversion stack, Set<String> priorBinds) {
    writablePaths =
        stack.root.get("services").entries().values().stream()
            .flatMap(service -> service.get("volumes").items().stream())
            .filter(mount -> mount.text("type").equals("bind") && !mount.get("read_only").is(true))
            .map(mount -> ProjectPaths.resolve("", mount.text("source")))
            .filter(priorBinds::contains)
            .collect(Collectors.toSet());
  }

  /** Whether tasks may have written to the path, which must then stay a writable bind mount. */
  boolean staysWritable(String path) {
    return writablePaths.contains(path);
  }

  void add(String service, Value mount, Optional<String> relative) {
    all.add(
        new WrittenBind(
            service,
            mount.text("target"),
            relative,
            mount.node().isScalar(),
            mount.node().note(Note.Level.INFO, "")));
  }

  List<WrittenBind> all() {
    return List.copyOf(all);
  }
}
