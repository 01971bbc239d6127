package dev.waggle.compose.project;

import dev.waggle.compose.project.Inputs.Need;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.ValueUse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Folds a service's {@code env_file} and {@code label_file} into its environment and labels. */
record ServiceFiles(LoadContext context, Variables variables) {
  void inline(Node service) {
    if (service.has("environment") || service.has("env_file")) {
      Node own = pairs(service, "environment");
      own.entries().forEach(entry -> own.put(entry.name(), resolve(entry)));
      Node all =
          read(
              service,
              "env_file",
              own,
              name -> variables.get(name, ValueUse.FREE).or(() -> valueOf(own, name)));
      all.entries().forEach(entry -> all.put(entry.name(), resolve(entry)));
      own.entries().forEach(entry -> all.put(entry.name(), entry));
      service.put("environment", all);
    }
    if (service.has("label_file")) {
      Node own = pairs(service, "labels");
      Node all = read(service, "label_file", own, _ -> Optional.empty());
      own.entries().forEach(entry -> all.put(entry.name(), entry));
      service.put("labels", all);
    }
  }

  private static Node pairs(Node service, String key) {
    Node value = service.get(key).orElseGet(() -> service.empty(Node.Kind.MAP));
    return Forms.isReset(value)
        ? value.empty(Node.Kind.MAP).setTag(Node.OVERRIDE)
        : Forms.pairs(value);
  }

  private static Optional<String> valueOf(Node map, String name) {
    return map.get(name).map(Node::text);
  }

  private Node resolve(Node entry) {
    if (entry.isMap() || entry.isList()) {
      context.notes.error(entry, "must be a text or a number; quote it");
      return entry.withText("");
    }
    if (entry.isScalar() && !entry.text().equals(entry.raw())) {
      context.notes.warning(
          entry,
          "is read as a number, date or boolean and reaches the container changed; quote it");
    }
    if (!entry.isNull() && !(context.isDocker() && entry.text().isEmpty())) {
      return entry;
    }
    Optional<String> value = variables.get(entry.name(), ValueUse.FREE);
    context.budget.spend(entry, 0, value.orElse("").length());
    if (!entry.isNull() && !value.orElse("").isEmpty()) {
      context.warnDialectsDiffer(
          entry, "the empty value is replaced with the shell's", "leaves it empty");
    } else if (context.isDocker()
        && entry.isNull()
        && !variables.asCompose(entry.name()).equals(value)) {
      variables.warnDotEnvIgnored(entry);
    }
    return value.map(entry::withText).orElse(entry);
  }

  private Node read(Node service, String key, Node own, Function<String, Optional<String>> outer) {
    Node all = own.empty(Node.Kind.MAP).setTag(own.tag());
    Function<String, Optional<String>> lookup =
        name -> outer.apply(name).or(() -> valueOf(all, name));
    for (Node item : service.remove(key).map(Forms::items).orElse(List.of())) {
      for (EnvFile.Entry entry : entries(item, key.equals("env_file"))) {
        Node at = entry.value();
        Optional<String> value =
            at.isNull()
                ? outer.apply(entry.name())
                : Optional.of(context.report(at, context.template(at, lookup)));
        context.budget.spend(at, 0, at.isNull() ? value.orElse("").length() : 0);
        value.ifPresent(text -> all.put(entry.name(), at.withText(text)));
      }
    }
    return all;
  }

  private List<EnvFile.Entry> entries(Node item, boolean isEnvFile) {
    Node file = Forms.mainValue(item, "path", "required", "format");
    String path = Forms.text(file);
    Need need =
        Forms.text(item, "required").matches("(?i)false|no?|off") ? Need.OPTIONAL : Need.REQUIRED;
    String format = Forms.text(item, "format");
    if (!format.matches("|raw")) {
      context.notes.error(item, "has an unknown format; write raw, or leave the key out");
    }
    FileRole role =
        !format.isEmpty() || (context.isDocker() && isEnvFile)
            ? FileRole.RAW_LINES
            : FileRole.LINES;
    context.usage.file(path, isEnvFile ? ValueUse.FREE : ValueUse.OTHER);
    Optional<EnvFile> parsed = context.envFile(file, path, need, role, !format.isEmpty());
    if (parsed.isEmpty()) {
      return List.of();
    }
    context.usage.serviceFiles.add(path);
    if (context.isDocker() && isEnvFile) {
      EnvFile raw = context.envFile(file, path, need, role, true).orElseThrow();
      // What Docker refuses, such as "export A=b", is read as Compose reads it.
      if (raw.firstError().isEmpty()) {
        warnIfDifferent(raw, parsed.get());
        return context.entries(raw, need);
      }
    }
    return context.entries(parsed.get(), need);
  }

  private void warnIfDifferent(EnvFile raw, EnvFile compose) {
    Map<Integer, String> byStart = new HashMap<>();
    for (EnvFile.Entry entry : context.entries(compose, Need.PROBE)) {
      byStart.put(entry.start(), context.template(entry.value(), _ -> Optional.of("\n")).text());
    }
    for (EnvFile.Entry entry : raw.entries) {
      boolean compared =
          compose.firstError().map(at -> entry.value().line() <= at.line()).orElse(true);
      if (compared && !entry.value().text().replace("$$", "$").equals(byStart.get(entry.start()))) {
        context.warnDialectsDiffer(
            entry.value(),
            "quotes, spaces, comments and $ are kept in the value",
            "interprets them");
      }
    }
  }
}
