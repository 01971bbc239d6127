package dev.waggle.manager.core.commands.stackvalues;

import static dev.waggle.manager.core.state.decision.RejectedException.badParameter;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.manager.core.deciders.stack.RevisionValues;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.values.Assignment;
import dev.waggle.model.values.EnvText;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the values that {@code waggle stack env set} and {@code unset} mean, and changes them. */
record ValueOrders(Stack stack, ValueSheet sheet, DeployRequest request, boolean isKey) {
  /** Returns the keys that were meant. */
  List<ValueKey> apply(Assignment order) {
    String name = order.name();
    if (name.isEmpty() || name.length() > 1000 || !Printable.line(name).equals(name)) {
      throw badParameter("give a value's name: NAME, FILE:NAME or a secret's FILE");
    }
    return switch (order.verb()) {
      case SET ->
          set(name, order.value().orElseThrow(() -> badParameter("give " + name + " a Value")));
      case UNSET -> unset(name);
      case ACCEPT, DISCARD -> settle(name, order.verb() == Assignment.Verb.ACCEPT);
    };
  }

  /** A variable is meant in a shell and in each file. */
  private static List<ValueKey> matching(String name, Stream<ValueKey> keys) {
    String plain = name.replaceFirst("^\\./", "");
    return keys.filter(
            key -> key.label().equals(plain) || key.name().equals(name) || key.file().equals(plain))
        .toList();
  }

  private List<ValueKey> existing(String name) {
    List<ValueKey> keys =
        new ArrayList<>(matching(name, sheet.all().stream().map(StackValue::key)));
    List.copyOf(keys).stream()
        .filter(key -> sheet.hasVariables(key.file()))
        .map(key -> ValueKey.shell(key.name()))
        .filter(key -> sheet.get(key).isPresent() && !keys.contains(key))
        .forEach(keys::add);
    return keys;
  }

  private List<ValueKey> set(String name, Payload value) {
    if (sheet.role(name.replaceFirst("^\\./", "")).isPresent()) {
      throw badParameter(
          "%1$s is an env file: set its lines one by one, as %1$s:NAME".formatted(name));
    }
    List<ValueKey> keys = existing(name);
    List<ValueKey> lines = keys.stream().filter(key -> !key.isShell()).toList();
    if (lines.stream().map(key -> sheet.get(key).map(StackValue::content)).distinct().count() > 1) {
      throw badParameter(
          "%s differs between files: name one of %s"
              .formatted(name, String.join(", ", lines.stream().map(ValueKey::label).toList())));
    }
    List<ValueKey> targets = keys.isEmpty() ? List.of(newKey(name)) : keys;
    // The line takes over from a variable that has hidden it.
    boolean hasLine = lines.stream().anyMatch(key -> sheet.hasVariables(key.file()));
    for (ValueKey key : targets) {
      Optional<StackValue> old = sheet.get(key);
      Payload content = key.isWholeFile() ? value : template(sheet, key, value);
      old.ifPresent(sheet::retire);
      // A key does not take over what is an administrator's.
      if (isKey
          && !(key.isShell() && hasLine)
          && old.map(StackValue::content).equals(Optional.of(content))) {
        sheet.put(key, old);
      } else {
        sheet.set(key, key.isShell() && hasLine ? Optional.empty() : Optional.of(content), isKey);
      }
    }
    targets.forEach(key ->
        sheet
            .pending()
            .keySet()
            .removeIf(other -> other.isShell() && other.name().equals(key.name())));
    return targets;
  }

  static Payload template(ValueSheet sheet, ValueKey key, Payload value) {
    String text = new String(value.bytes(), UTF_8);
    if (text.contains("\0") || !StackValue.content(text).equals(value)) {
      throw badParameter(
          "the value of %s is no text in UTF-8: make it a secret's file".formatted(key.name()));
    }
    if (sheet.role(key.file()).equals(Optional.of(FileRole.RAW_LINES))
        && text.matches("(?s).*[\r\n].*")) {
      throw badParameter(
          "%s is read as Docker reads it, so a value has one line: make it a secret"
              .formatted(key.file()));
    }
    return StackValue.content(EnvText.template(text));
  }

  private ValueKey newKey(String name) {
    int colon = name.lastIndexOf(':');
    String variable = name.substring(colon + 1);
    if (colon < 0 && name.contains("/")) {
      return ValueKey.wholeFile(valueFile(name));
    }
    if (colon == 0 || !variable.matches(EnvText.NAME)) {
      throw badParameter(
          "%s is no variable's name: write NAME, FILE:NAME, or ./FILE for a secret"
              .formatted(name));
    }
    if (colon > 0) {
      return line(valueFile(name.substring(0, colon)), variable, FileRole.LINES);
    }
    boolean readsDotEnv =
        request.dialect().orElseGet(stack::dialect) == Dialect.COMPOSE
            && sheet.choice(ValueKey.ENV_FILES).isEmpty()
            && request.envFiles().isEmpty();
    Optional<String> file =
        sheet.variableFiles().stream()
            .findFirst()
            .or(() -> readsDotEnv ? Optional.of(".env") : Optional.empty());
    return file.isEmpty() || name.startsWith("COMPOSE_") || request.variables().containsKey(name)
        ? ValueKey.shell(name)
        : line(file.get(), name, FileRole.VARIABLES);
  }

  private String valueFile(String written) {
    String path = ProjectPaths.resolve(".", written);
    if (sheet.role(path).isEmpty() && new RevisionValues(stack).configFile(path).isPresent()) {
      throw badParameter(
          "%s is the file of a config: change it in the checkout, and deploy".formatted(path));
    }
    return path;
  }

  private ValueKey line(String file, String name, FileRole role) {
    if (sheet.get(ValueKey.wholeFile(file)).isPresent()) {
      throw badParameter(
          "%1$s is a secret's file: set all of it, as in \"waggle stack env set %1$s <%1$s\""
              .formatted(file));
    }
    if (sheet.role(file).isEmpty()) {
      sheet.layOut(file, role, StackValue.content(""));
    }
    return new ValueKey(file, name);
  }

  /** Then the plan has found the name, and this may be the request's second copy. */
  private boolean isPlanned() {
    return request.check().isPresent();
  }

  private List<ValueKey> unset(String name) {
    List<ValueKey> keys = existing(name);
    if (keys.isEmpty() && !isPlanned()) {
      throw badParameter(
          "stack %s has no value %s: choose one from \"waggle stack env ls\""
              .formatted(stack.name(), name));
    }
    for (ValueKey key : keys) {
      sheet.get(key).ifPresent(sheet::retire);
      sheet.put(key, Optional.empty());
    }
    return keys;
  }

  private List<ValueKey> settle(String name, boolean isAccepted) {
    List<ValueKey> keys = matching(name, sheet.pending().keySet().stream());
    if (keys.isEmpty() && !(isPlanned() && (!isAccepted || !existing(name).isEmpty()))) {
      throw badParameter(
          "stack %s has no pending value %s: choose one from \"waggle stack env ls\""
              .formatted(stack.name(), name));
    }
    for (ValueKey key : keys) {
      Optional<StackValue> value = Objects.requireNonNull(sheet.pending().remove(key)).value();
      if (isAccepted) {
        sheet.get(key).ifPresent(sheet::retire);
        sheet.put(key, value.map(one -> one.withByKey(one.byKey() || isKey)));
      }
    }
    return keys;
  }
}
