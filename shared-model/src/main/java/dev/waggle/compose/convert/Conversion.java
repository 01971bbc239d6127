package dev.waggle.compose.convert;

import dev.waggle.compose.project.Project;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.stack.Dialect;
import java.util.Map;
import java.util.function.LongSupplier;

/** What the parts of one conversion share: the checked tree, names and notes. */
final class Conversion {
  /** Several times what a deploy can write. */
  private static final long MOST_BYTES = 8 << 20;

  final Project project;
  final ValueReader reader;
  final Value root;
  private long spent;

  Conversion(Project project) {
    this.project = project;
    reader = new ValueReader(project.notes(), project.dialect());
    root = reader.read(project.root(), "root");
  }

  boolean isDocker() {
    return project.dialect() == Dialect.DOCKER;
  }

  String scoped(String key) {
    return project.name() + "_" + key;
  }

  static boolean isExternal(Value definition) {
    return definition.get("external").isPresent() && !definition.get("external").is(false);
  }

  /** In the swarm, of a network, volume, secret or config. */
  String name(String key, Value definition) {
    Value name = definition.get("external.name").or(definition.get("name"));
    return name.isPresent() ? name.text() : isExternal(definition) ? key : scoped(key);
  }

  Map<String, String> labels(Value owner) {
    Map<String, String> labels = owner.get("labels").pairs();
    labels.put(Labels.STACK, project.name());
    return labels;
  }

  /** What a service refers to; absent after an error. */
  Value definition(String kinds, String key, Value use) {
    Value found = root.get(kinds).entries().get(key);
    if (found == null) {
      error(use, "is not defined: correct the name, or add it to the top-level " + kinds);
    }
    return found == null ? Value.absent(use.node()) : found;
  }

  /** Counts what a short text multiplies: a range of ports, a file, a volume's options. */
  boolean affords(Value at, LongSupplier bytes) {
    if (spent <= MOST_BYTES) {
      spent += bytes.getAsLong();
      if (spent > MOST_BYTES) {
        error(at, "makes the stack too large for one deploy: use fewer ports, mounts or files");
      }
    }
    return spent <= MOST_BYTES;
  }

  /** A warning if the value is there. */
  void idle(Value value, String why) {
    if (value.isPresent()) {
      warning(value, "has no effect " + why);
    }
  }

  void error(Value at, String text) {
    project.notes().error(at.node(), text);
  }

  void warning(Value at, String text) {
    project.notes().warning(at.node(), text);
  }

  void info(Value at, String text) {
    project.notes().info(at.node(), text);
  }
}
