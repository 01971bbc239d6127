package dev.waggle.manager.core.rules.text;

import dev.waggle.manager.core.state.ClusterState;
import dev.waggle.model.id.Ids;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.meta.Words;
import dev.waggle.model.object.Node;
import dev.waggle.model.object.Task;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.spec.service.TaskSpec;
import dev.waggle.model.task.CheckOutput;
import dev.waggle.model.task.ExitMessages;
import dev.waggle.model.task.Failures;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Truncates and redacts user-supplied texts for the console's views. */
public final class Texts {
  static final int MAX_LENGTH = 200;

  /** Errors may be longer: the cause comes last, after a digest or in health check output. */
  private static final int MAX_ERROR_LENGTH = 600;

  private static final Pattern VALUE_IN_KEY = Pattern.compile("(?s)[:\\s].*");

  private Texts() {}

  public static String cut(String text) {
    return Printable.cut(text, MAX_LENGTH);
  }

  public static String capitalize(String text) {
    return text.isEmpty() ? text : Character.toUpperCase(text.charAt(0)) + text.substring(1);
  }

  public static String sentence(String text) {
    return text.endsWith(".") || text.endsWith(Printable.ELLIPSIS) ? text : text + ".";
  }

  /** Returns the stack's name, the only label value that is shown. */
  public static Optional<String> stack(Map<String, String> labels) {
    return Optional.ofNullable(labels.get(Labels.STACK))
        .filter(name -> !name.isEmpty())
        .map(Texts::cut);
  }

  /** Cuts a key at a colon or space: a mistyped {@code NAME:value} has its value in the key. */
  public static String key(String key) {
    return VALUE_IN_KEY.matcher(key).replaceFirst(Printable.ELLIPSIS);
  }

  /** The first names of a set of labels or variables, sorted. */
  public static List<String> names(Stream<String> names, int max) {
    return names.distinct().sorted().limit(max).map(Texts::cut).toList();
  }

  /** Returns the image without its digest, unless the digest is its only name. */
  public static String image(TaskSpec task) {
    String image = task.imageOrEmpty();
    int digest = image.indexOf('@');
    return cut(digest > 0 ? image.substring(0, digest) : image);
  }

  public static String name(Node node) {
    return cut(node.displayName());
  }

  /** Returns a task's error with the spec's values redacted. */
  public static Optional<String> error(ClusterState state, Task task) {
    return task.status()
        .err()
        .filter(text -> !text.isEmpty())
        .map(text ->
            state
                .specWithDefaultsOf(task)
                .map(spec -> TaskErrors.redact(task, text, spec))
                .orElseGet(() -> TaskErrors.redactAll(CheckOutput.strip(text))))
        .map(text -> Printable.cut(ExitMessages.plain(text), MAX_ERROR_LENGTH));
  }

  /** Returns the error of the task's failed predecessor. */
  public static Optional<String> inheritedError(Task task) {
    return task.bookkeeping()
        .failures()
        .map(Failures::error)
        .filter(text -> !text.isEmpty())
        .map(ExitMessages::plain);
  }

  public static String withHostname(ClusterState state, String actor) {
    return Words.actor(actor, caller -> resolveNode(state, caller));
  }

  private static String resolveNode(ClusterState state, String author) {
    int hostStart = author.lastIndexOf(' ') + 1;
    return Optional.of(author.substring(hostStart))
        .filter(Ids::isWellFormed)
        .flatMap(id -> state.nodes().get(new NodeId(id)))
        .map(node -> author.substring(0, hostStart) + name(node))
        .orElse(author);
  }
}
