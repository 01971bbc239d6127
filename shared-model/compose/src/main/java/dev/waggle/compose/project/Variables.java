package dev.waggle.compose.project;

import dev.waggle.compose.project.Inputs.Need;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.stack.Input;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The variables of one project: the shell's or the including project's, then its env files'. */
final class Variables {
  static final String PROJECT_NAME = "COMPOSE_PROJECT_NAME";

  private final LoadContext reading;
  private final Function<String, Optional<String>> outer;
  private final Map<String, String> own = new HashMap<>();
  private Optional<String> stack = Optional.empty();
  private @Nullable Variables withDotEnv;

  Variables(LoadContext reading, Function<String, Optional<String>> outer) {
    this.reading = reading;
    this.outer = outer;
  }

  /** Returns a new scope for an included project. */
  Variables inner() {
    return new Variables(reading, this::peek);
  }

  void nameStack(String name) {
    stack = Optional.of(name);
  }

  /** Returns a variable's value, and records that it may end up in a spec. */
  Optional<String> get(String name) {
    reading.usage.open.add(name);
    return unsealed(name);
  }

  /** Returns a value for a secret. Only this method returns values restored from secrets. */
  Optional<String> secret(String name) {

    return peek(name)
        .or(
            () ->
                reading
                    .inputs
                    .secret(Input.Kind.VARIABLE, name)
                    .map(bytes -> new String(bytes.bytes(), StandardCharsets.UTF_8)));
  }

  /** Looks up a variable of an {@code x-} extension, where it only matters whether it is set. */
  private Optional<String> checked(String name) {
    reading.usage.checked.add(name);
    return peek(name)
        .or(() -> reading.inputs.secret(Input.Kind.VARIABLE, name).map(unused -> "set"));
  }

  /** Reports a variable that is stored only in a secret: it must not silently get a default. */
  private Optional<String> unsealed(String name) {
    Optional<String> value = peek(name);
    if (value.isEmpty() && reading.inputs.secret(Input.Kind.VARIABLE, name).isPresent()) {
      reading.inputs.missingVariable(
          LoadContext.NOWHERE, name, "it is kept only for secrets, so enter it again");
    }
    return value;
  }

  /** Looks up a variable without recording its use. */
  private Optional<String> peek(String name) {
    if (name.equals(PROJECT_NAME) && stack.isPresent() && !reading.isDocker()) {
      return stack;
    }
    return outer.apply(name).or(() -> Optional.ofNullable(own.get(name)));
  }

  /** Looks up a variable as the compose dialect would. Reads {@code .env} only if it is unset. */
  Optional<String> asCompose(String name) {
    Optional<String> value = stack.filter(unused -> name.equals(PROJECT_NAME)).or(() -> peek(name));
    if (value.isPresent() || !reading.usage.variableFiles.isEmpty()) {
      return value;
    }
    if (withDotEnv == null) {
      withDotEnv = inner();
      withDotEnv.read(LoadContext.NOWHERE, ".env", Need.PROBE);
    }
    return withDotEnv.peek(name);
  }

  /** Loads an env file. With {@code PROBE}, reports no errors and does not record its use. */
  void read(Node at, String path, Need need) {
    Optional<EnvFile> file = reading.envFile(at, path, need, false);
    if (file.isEmpty()) {
      return;
    }
    if (need != Need.PROBE) {
      reading.usage.variableFiles.add(path);
    }
    for (EnvFile.Entry entry : reading.entries(file.get(), need)) {
      if (!entry.value().isNull()) {
        Template value = reading.template(entry.value(), part -> partOf(entry.name(), part));
        own.put(
            entry.name(), need == Need.PROBE ? value.text() : reading.report(entry.value(), value));
      }
    }
  }

  /**
   * Replaces the variables in all values. Keys stay.
   *
   * @param open whether the values may reach a spec
   */
  void interpolate(Node node, boolean open) {
    node.children().forEach(child -> interpolate(child, open));
    if (!node.text().contains("$")) {
      return;
    }
    Function<String, Optional<String>> values = open ? this::get : this::checked;
    Template template = new Template(node, reading.dialect, values, reading.budget);
    if (reading.isDocker()) {
      template = template.isMalformed() ? reading.template(node, values) : template;
      if (open) {
        compare(node, template);
      }
    }
    node.interpolate(reading.report(node, template));
  }

  private void compare(Node node, Template docker) {
    Template compose = reading.template(node, this::peek);
    if (!compose.text().equals(docker.text()) || compose.required.size() > docker.required.size()) {
      reading.warnDialectsDiffer(
          node, "variables are replaced by older rules", "gives another result");
    } else if (!reading.template(node, this::asCompose).text().equals(docker.text())) {
      ignoredDotEnv(node);
    }
  }

  void ignoredDotEnv(Node at) {
    reading.warnDialectsDiffer(
        at, "only the shell's variables are used", "has a value from .env or the stack's name");
  }

  private Optional<String> partOf(String name, String part) {
    reading.usage.madeOf.computeIfAbsent(name, unused -> new HashSet<>()).add(part);
    return unsealed(part);
  }
}
