package dev.waggle.compose.project;

import dev.waggle.compose.project.Inputs.Need;
import dev.waggle.compose.tree.Budget;
import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.ProjectPaths;
import dev.waggle.model.stack.Recipe;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Merges a project's documents into one tree, resolving {@code include} and {@code extends}. */
final class Assembly {
  private final LoadContext context;
  private final Merger merger;
  private final Map<String, Variables> variablesByFile = new HashMap<>();
  private final Deque<String> includeStack = new ArrayDeque<>();
  private final Deque<Node> extendsStack = new ArrayDeque<>();
  private final Map<Variables, Map<String, Node>> extendedFiles = new HashMap<>();

  Assembly(LoadContext context) {
    this.context = context;
    this.merger = new Merger(context, Dialect.COMPOSE);
  }

  /** Returns the variables of the project that defines a service, secret or config. */
  Variables variablesOf(Node node) {
    return Objects.requireNonNull(variablesByFile.get(node.file()));
  }

  Node merge(List<Node> documents, Scope scope, Dialect rules) {
    Node root = Node.at(documents.isEmpty() ? "" : documents.getFirst().file(), 0);
    for (Node document : documents) {
      variablesByFile.putIfAbsent(document.file(), scope.variables());
      Node merged = withIncluded(scope.prepare(document), scope);
      for (Node written : Forms.entries(merged, "services")) {
        Node service = resolveExtends(merged, written.withText(written.name()), scope.variables());
        if (rules == Dialect.DOCKER && documents.size() > 1 && !service.has("profiles")) {
          inlineEnvEarly(service, root);
        }
      }
      new Merger(context, rules).mergeInto(root, merged, "");
    }
    Forms.entries(Forms.applyResets(root), "services")
        .forEach(new BuildPaths(scope)::addDefaultContext);
    return root;
  }

  /** Docker reads env files before it merges, so they override an earlier file's environment. */
  private void inlineEnvEarly(Node service, Node root) {
    new ServiceFiles(context, variablesOf(service)).inline(service);
    Optional<Node> earlier =
        root.get("services")
            .flatMap(all -> all.get(service.name()))
            .flatMap(old -> old.get("environment"));
    for (Node entry : Forms.entries(service, "environment")) {
      earlier
          .flatMap(old -> old.get(entry.name()))
          .filter(old -> fromYaml(old) && !fromYaml(entry) && !old.text().equals(entry.text()))
          .ifPresent(old ->
              context.warnDialectsDiffer(old, "this is replaced by a later env_file", "keeps it"));
    }
  }

  private boolean fromYaml(Node node) {
    return context.usage.composeFiles.contains(node.file());
  }

  /** The including file overrides included files, and earlier includes override later ones. */
  private Node withIncluded(Node document, Scope scope) {
    includeStack.push(document.file());
    List<Node> layers = new ArrayList<>(List.of(document));
    for (Node item : document.remove("include").map(Forms::items).orElse(List.of())) {
      Budget.checkDepth(item, includeStack.size());
      layers.add(loadInclude(item, scope));
    }
    includeStack.pop();
    return layers.reversed().stream()
        .reduce((base, next) -> merger.mergeInto(base, next, ""))
        .orElseThrow();
  }

  private Node loadInclude(Node item, Scope scope) {
    List<Node> documents = new ArrayList<>();
    Optional<String> directory = item.get("project_directory").map(scope::localPath);
    for (Node file : Forms.items(Forms.mainValue(item, "path", "project_directory", "env_file"))) {
      String path = scope.localPath(file);
      if (includeStack.contains(path)) {
        throw new LoadException(file, "the files include each other in a circle; remove one");
      }
      directory = directory.or(() -> Optional.of(ProjectPaths.parent(path)));
      documents.addAll(context.yaml(file, path));
    }
    Scope inner = new Scope(context, directory.orElse("."), scope.variables().child());
    List<Node> envFiles = Forms.items(item, "env_file");
    envFiles.forEach(file -> inner.variables().read(file, scope.localPath(file), Need.REQUIRED));
    if (envFiles.isEmpty() && !Recipe.isPath(inner.directory())) {
      inner.variables().read(item, context.path(item, inner.directory(), ".env"), Need.OPTIONAL);
    }
    return merge(documents, inner, Dialect.COMPOSE);
  }

  /** Resolves the {@code extends} of a document's service in place, and returns the service. */
  private Node resolveExtends(Node document, Node name, Variables variables) {
    Optional<Node> found = document.get("services").flatMap(all -> all.get(name.text()));
    if (found.isEmpty() && context.usage.incomplete) {
      return name.empty(Node.Kind.MAP);
    }
    Node service =
        found.orElseThrow(
            () -> new LoadException(name, "the file has no such service; correct the name"));
    if (extendsStack.contains(service)) {
      throw new LoadException(name, "the services extend each other in a circle; remove one");
    }
    Optional<Node> link = service.remove("extends").filter(value -> !Forms.isReset(value));
    if (link.isEmpty()) {
      return service;
    }
    extendsStack.push(service);
    Budget.checkDepth(link.get(), extendsStack.size());
    Node baseName = Forms.mainValue(link.get(), "service", "file");
    Node baseFile =
        link.get().get("file").map(file -> extendedFile(file, variables)).orElse(document);
    Node base =
        Forms.applyResets(context.budget.copy(resolveExtends(baseFile, baseName, variables), 0));
    extendsStack.pop();
    merger
        .mergeInto(base, service, Merger.SERVICE)
        .entries()
        .forEach(entry -> service.put(entry.name(), entry));
    return service;
  }

  private Node extendedFile(Node file, Variables variables) {
    Scope scope = new Scope(context, ProjectPaths.parent(file.text()), variables);
    return extendedFiles
        .computeIfAbsent(variables, _ -> new HashMap<>())
        .computeIfAbsent(
            file.text(),
            path ->
                context.yaml(file, path).stream()
                    .map(scope::prepare)
                    .reduce(Node.at(path, 0), (base, next) -> merger.mergeInto(base, next, "")));
  }
}
