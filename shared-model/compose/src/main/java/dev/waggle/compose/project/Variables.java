package dev.waggle.compose.project;

import dev.waggle.compose.project.Inputs.Need;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.ValueUse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The variables of one project: the shell's or the including project's, then its env files'. */
final class Variables {
  static final String PROJECT_NAME = "COMPOSE_PROJECT_NAME";

  private final LoadContext context;
  private final Function<String, Optional<String>> outer;
  private final Map<String, String> fileValues = new HashMap<>();
  private Optional<String> stack = Optional.empty();
  private Optional<Variables> parent = Optional.empty();
  private @Nullable Variables withDotEnv;

  Variables(LoadContext context, Function<String, Optional<String>> outer) {
    this.context = context;
    this.outer = outer;
  }

  /** Returns a new scope for an included project. */
  Variables child() {
    Variables child = new Variables(context, this::peek);
    child.parent = Optional.of(this);
    return child;
  }

  /** Looks a variable up in the env files alone, and does not record its use. */
  Optional<String> fromFiles(String name) {
    return parent
        .flatMap(including -> including.fromFiles(name))
        .or(() -> Optional.ofNullable(fileValues.get(name)))
        .or(() -> context.isDocker() ? fromDotEnv(name) : Optional.empty());
  }

  Map<String, String> ofFiles() {
    return Map.copyOf(fileValues);
  }

  void setStackName(String name) {
    stack = Optional.of(name);
  }

  /** Returns a variable's value, and records its use. */
  Optional<String> get(String name, ValueUse use) {
    context.usage.variable(name, use);
    return peek(name);
  }

  /** Looks up a variable without recording its use. */
  private Optional<String> peek(String name) {
    if (name.equals(PROJECT_NAME) && stack.isPresent() && !context.isDocker()) {
      return stack;
    }
    return outer.apply(name).or(() -> Optional.ofNullable(fileValues.get(name)));
  }

  /** Looks up a variable as the compose dialect would. Reads {@code .env} only if it is unset. */
  Optional<String> asCompose(String name) {
    return stack.isPresent() && name.equals(PROJECT_NAME)
        ? stack
        : peek(name).or(() -> fromDotEnv(name));
  }

  private Optional<String> fromDotEnv(String name) {
    if (!context.usage.variableFiles.isEmpty()) {
      return Optional.empty();
    }
    if (withDotEnv == null) {
      withDotEnv = child();
      withDotEnv.read(LoadContext.NO_POSITION, ".env", Need.PROBE);
    }
    return Optional.ofNullable(withDotEnv.fileValues.get(name));
  }

  /** Loads an env file. With {@code PROBE}, reports no errors and does not record its use. */
  void read(Node at, String path, Need need) {
    Optional<EnvFile> file =
        context.envFile(
            at, path, need, need == Need.PROBE ? FileRole.PLAIN : FileRole.VARIABLES, false);
    if (file.isEmpty()) {
      return;
    }
    if (need != Need.PROBE) {
      context.usage.variableFiles.add(path);
    }
    for (EnvFile.Entry entry : context.entries(file.get(), need)) {
      if (!entry.value().isNull()) {
        Template value =
            context.template(entry.value(), ref -> resolveReference(entry.name(), ref));
        fileValues.put(
            entry.name(), need == Need.PROBE ? value.text() : context.report(entry.value(), value));
      }
    }
  }

  /** Replaces the variables in all values of an entry of the root. Keys stay. */
  void interpolate(Node section) {
    if (section.name().equals("services") && section.isMap()) {
      for (Node service : section.entries()) {
        service.children().forEach(key -> interpolate(key, ValueUse.ofServiceKey(key.name())));
        interpolateText(service, ValueUse.OTHER);
      }
    } else {
      interpolate(section, section.name().startsWith("x-") ? ValueUse.EXTENSION : ValueUse.OTHER);
    }
  }

  private void interpolate(Node node, ValueUse use) {
    node.children().forEach(child -> interpolate(child, use));
    interpolateText(node, use);
  }

  private void interpolateText(Node node, ValueUse use) {
    if (!node.text().contains("$")) {
      return;
    }
    Function<String, Optional<String>> values = name -> get(name, use);
    Template template = new Template(node, context.dialect, values, context.budget);
    if (context.isDocker()) {
      template = template.isMalformed() ? context.template(node, values) : template;
      if (use != ValueUse.EXTENSION) {
        warnIfDifferent(node, template);
      }
    }
    node.interpolate(context.report(node, template));
  }

  private void warnIfDifferent(Node node, Template docker) {
    Template compose = context.template(node, this::peek);
    if (!compose.text().equals(docker.text()) || compose.required.size() > docker.required.size()) {
      context.warnDialectsDiffer(
          node, "variables are replaced by older rules", "gives another result");
    } else if (!context.template(node, this::asCompose).text().equals(docker.text())) {
      warnDotEnvIgnored(node);
    }
  }

  void warnDotEnvIgnored(Node at) {
    context.warnDialectsDiffer(
        at, "only the shell's variables are used", "has a value from .env or the stack's name");
  }

  private Optional<String> resolveReference(String name, String ref) {
    context.usage.references.computeIfAbsent(name, _ -> new HashSet<>()).add(ref);
    return peek(ref);
  }
}
