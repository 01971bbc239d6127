package dev.waggle.compose.convert;

import dev.waggle.compose.keys.Section;
import dev.waggle.compose.project.Project;
import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import dev.waggle.compose.tree.Notes;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.stack.Dialect;
import java.util.Map;
import java.util.regex.Pattern;

/** The shared state of one conversion: the validated tree, names, notes and size budget. */
final class Conversion {
  /** Twice the manager's deploy limit, so that its more detailed error usually comes first. */
  private static final long MAX_BYTES = 4 << 20;

  private static final int MAX_OBJECTS = 500;
  private static final long MAX_STEPS = 1_000_000;
  private static final int BYTES_PER_VALUE = 32;

  /** A list item costs more, because it can be the short form of a mapping. */
  private static final int BYTES_PER_ITEM = 128;

  private static final Pattern VARIABLE = Pattern.compile("\\$[{A-Za-z_]");

  final Project project;
  final ValueReader reader;
  final Value root;

  private long spentBytes;
  private int objects;
  private long steps;

  Conversion(Project project) {

    this.project = project;
    countSize(project.root());
    reader = new ValueReader(project.notes(), project.dialect());
    root = reader.read(project.root(), Section.FILE);
  }

  /** Reads services that are not deployed, whose faults are nobody's concern now. */
  ValueReader quietReader() {
    return new ValueReader(new Notes(), project.dialect());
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

  /** Returns the name that a network, volume, secret or config has in the swarm. */
  String name(String key, Value definition) {
    Value name = definition.get("external.name").or(definition.get("name"));
    countSize(name.node(), name.text());
    return name.isPresent() ? name.text() : isExternal(definition) ? key : scoped(key);
  }

  Map<String, String> labels(Value owner) {
    for (var label : owner.get("labels").entries().entrySet()) {
      if (VARIABLE.matcher(label.getKey()).find()) {
        project
            .notes()
            .advice(
                label.getValue().node(),
                "a variable in a key is not replaced: write the labels as a list, with lines such as \"- KEY=VALUE\"");
      }
    }
    Map<String, String> labels = owner.get("labels").pairs();
    labels.put(Labels.STACK, project.name());
    return labels;
  }

  /** Returns the top-level definition that a service uses, or reports that it is missing. */
  Value definition(String section, String key, Value use) {
    Value found = root.get(section).entries().get(key);
    if (found == null) {
      error(use, "is not defined: correct the name, or add it to the top-level " + section);
    }
    return found == null ? Value.absent(use.node()) : found;
  }

  /** Charges the size of a tree to the budget. Call it before copying the tree. */
  void countSize(Node tree) {
    countSize(tree, tree.name());
    countSize(tree, tree.raw());
    countSize(tree, BYTES_PER_VALUE + (long) BYTES_PER_ITEM * tree.items().size());
    tree.children().forEach(this::countSize);
  }

  /** Charges a text's size after escaping by JSON and by the quoting of {@link RunLabel}. */
  void countSize(Node at, String text) {
    countSize(at, text.chars().map(c -> c < ' ' || c == '\'' ? 6 : c < 128 ? 1 : 3).sum());
  }

  /** Charges the budget for a step that expands its input: a port range, file or repeated name. */
  void countSize(Node at, long bytes) {
    spentBytes += bytes;
    if (spentBytes > MAX_BYTES) {
      throw new LoadException(
          at,
          "makes the stack too large for one deploy: split it, or use fewer ports, mounts or files");
    }
  }

  /** Counts a network, secret or config: each takes time on the leader's control thread. */
  void countObject(Value definition) {
    if (++objects > MAX_OBJECTS) {
      throw new LoadException(
          definition.node(),
          "a stack can create " + MAX_OBJECTS + " networks, secrets and configs: split it");
    }
  }

  /** Counts the work of a service's templates: the leader validates all services in one round. */
  void countSteps(Value service, long more) {
    steps += more;
    if (steps > MAX_STEPS) {
      throw new LoadException(
          service.node(),
          "the templates of all services take over 1,000,000 steps: use fewer loops, or split the stack");
    }
  }

  /** Warns that the value has no effect, if it is set. */
  void warnNoEffect(Value value, String why) {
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
