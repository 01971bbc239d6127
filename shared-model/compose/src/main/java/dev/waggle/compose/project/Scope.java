package dev.waggle.compose.project;

import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.Recipe;
import dev.waggle.model.values.ValueUse;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The directory and variables of a Compose file. Resolves its paths and interpolates it. */
record Scope(LoadContext context, String directory, Variables variables) {
  private static final List<String> SECTIONS =
      List.of("services", "networks", "volumes", "secrets", "configs");
  private static final Pattern URL = Pattern.compile("[a-z]+://|git@|github\\.com/");

  Node prepare(Node document) {
    for (Node entry : Forms.mapping(document).entries()) {
      boolean extension = entry.name().startsWith("x-");
      variables.interpolate(entry);
      if (extension || entry.name().matches("name|version")) {
        document.remove(entry.name());
      } else if (SECTIONS.contains(entry.name())) {
        document.put(entry.name(), mapping(entry));
      }
    }
    for (Node service : Forms.entries(document, "services")) {
      document.get("services").orElseThrow().put(service.name(), mapping(service));
      Forms.items(service, "volumes").forEach(this::rebaseBind);
      Forms.items(service, "env_file").forEach(file -> rebase(file.get("path").orElse(file)));
      Forms.items(service, "label_file").forEach(this::rebase);
      new BuildPaths(this).rebase(service);
      service
          .get("extends")
          .flatMap(base -> base.get("file"))
          .ifPresent(file -> file.rewrite(localPath(file)));
    }
    for (Node secret : Forms.entries(document, "secrets")) {
      secret.get("file").ifPresent(this::rebase);
      secret
          .get("environment")
          .ifPresent(name -> context.usage.variable(name.text(), ValueUse.SECRET));
    }
    Forms.entries(document, "configs")
        .forEach(config -> config.get("file").ifPresent(this::rebase));
    return document;
  }

  /** Resolves the path of an included or extended file, or the name of a recipe. Rejects URLs. */
  String localPath(Node path) {
    if (URL.matcher(Forms.text(path)).lookingAt()) {
      throw new LoadException(path, "a URL is not loaded; download the file and name its path");
    }
    if (Recipe.isPath(path.text())) {
      return path.text().contains("/") ? path.text() : path.text() + "/compose.yaml";
    }
    return resolve(path, path.text());
  }

  private static Node mapping(Node node) {
    return node.isNull() || Forms.isReset(node)
        ? node.empty(Node.Kind.MAP).setTag(node.tag())
        : Forms.mapping(node);
  }

  private void rebase(Node path) {
    if (!path.text().isEmpty()) {
      path.rewrite(resolve(path, path.text()));
    }
  }

  private void rebaseBind(Node volume) {
    String text = volume.text();
    int colon = text.indexOf(':');
    if (colon > 0 && (text.startsWith(".") || text.startsWith("~"))) {
      volume.rewrite(source(volume, text.substring(0, colon)) + text.substring(colon));
    } else if (Forms.text(volume, "type").equals("bind")) {
      volume.get("source").ifPresent(path -> path.rewrite(source(path, Forms.text(path))));
    }
  }

  /** Resolves a bind source. An absolute one stays as written, or a deploy would restart tasks. */
  private String source(Node at, String path) {
    String written = context.isDocker() ? expandHome(at, path) : path;
    String source = ProjectPaths.isAbsolute(written) ? written : resolve(at, written);
    return ProjectPaths.isInside(source) ? "./" + source : source;
  }

  private String resolve(Node at, String path) {
    return context.path(at, directory, expandHome(at, path));
  }

  private String expandHome(Node at, String path) {
    if (!path.startsWith("~")) {
      return path;
    }
    Optional<String> home = variables.get("HOME", ValueUse.OTHER);
    if (home.isEmpty()) {
      context.inputs.missingVariable(at, "HOME", "set it, or write the path without ~");
    }
    context.budget.spend(at, 0, home.orElse("").length());
    return home.orElse("/") + path.substring(1);
  }
}
