package dev.waggle.compose.project;

import dev.waggle.compose.tree.Node;
import dev.waggle.model.stack.ProjectPaths;
import java.util.regex.Pattern;

/** Gives a {@code build} its long form, with paths from the project's directory, before merging. */
record BuildPaths(Scope scope) {
  /** The client replaces a tilde. */
  private static final Pattern NOT_RELATIVE =
      Pattern.compile("[a-z-]+://|[\\w.-]+@[\\w.-]+:|github\\.com/|service:|~/|~$");

  void rebase(Node service) {
    Node build = service.get("build").filter(node -> !Forms.isReset(node)).orElse(null);
    if (build == null) {
      return;
    }
    if (build.isScalar()) {
      Node context = build.withText(build.raw());
      build = build.empty(Node.Kind.MAP).setTag(build.tag());
      build.put("context", context);
      service.put("build", build);
    }
    build.get("context").ifPresent(context -> rebase(context, 0));
    for (Node named : build.entries()) {
      if (named.name().matches("ssh|additional_contexts")) {
        named.entries().stream()
            .filter(entry -> !entry.raw().isEmpty())
            .forEach(entry -> rebase(entry, 0));
        named.items().stream()
            .filter(item -> item.raw().contains("="))
            .forEach(item -> rebase(item, item.raw().indexOf('=') + 1));
      }
    }
  }

  /** Call it after merging: an override without a context keeps the earlier one. */
  void addDefaultContext(Node service) {
    service
        .get("build")
        .filter(build -> build.isMap() && build.get("context").isEmpty())
        .ifPresent(build -> build.put("context", build.withText(resolve(build, "."))));
  }

  private void rebase(Node node, int start) {
    String path = node.raw().substring(start);
    if (node.isScalar() && !NOT_RELATIVE.matcher(path).lookingAt()) {
      node.rewrite(node.raw().substring(0, start) + resolve(node, path));
    }
  }

  private String resolve(Node at, String written) {
    String path = scope.context().path(at, scope.directory(), written);
    return ProjectPaths.isInside(path) && !path.equals(".") ? "./" + path : path;
  }
}
