package dev.waggle.compose.project;

import dev.waggle.compose.project.Inputs.Need;
import dev.waggle.compose.tree.Budget;
import dev.waggle.compose.tree.LoadException;
import dev.waggle.compose.tree.Node;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.ProjectPaths;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Merges a project's documents into one tree, resolving {@code include} and {@code extends}. */
final class Assembly {
  private final LoadContext reading;
  private final Merger merger;
  private final Map<String, Variables> variablesByFile = new HashMap<>();
  private final Deque<String> including = new ArrayDeque<>();
  private final Deque<Node> extending = new ArrayDeque<>();
  private final Map<Variables, Map<String, Node>> extendedFiles = new HashMap<>();

  Assembly(LoadContext reading) {
    this.reading = reading;
    this.merger = new Merger(reading, Dialect.COMPOSE);
  }

  /** Returns the variables of the project that defines a service, secret or config. */
  Variables variablesOf(Node node) {
    return Objects.requireNonNull(variablesByFile.get(node.file()));
  }

  Node merge(List<Node> documents, Scope scope, Dialect rules) {
    Node root = Node.at(documents.isEmpty() ? "" : documents.get(0).file(), 0);
    for (Node document : documents) {
      variablesByFile.putIfAbsent(document.file(), scope.variables());
      Node whole = withIncluded(scope.prepare(document), scope);
      for (Node written : Forms.entries(whole, "services")) {
        Node service = extended(whole, written.withText(written.name()), scope.variables());
        if (rules == Dialect.DOCKER && documents.size() > 1 && !service.has("profiles")) {
          foldEarly(service, root);
        }
      }
      new Merger(reading, rules).into(root, whole, "");
    }
    return Forms.settled(root);
  }

  /** Docker reads env files before it merges, so they override an earlier file's environment. */
  private void foldEarly(Node service, Node root) {
    new ServiceFiles(reading, variablesOf(service)).fold(service);
    Optional<Node> earlier =
        root.get("services")
            .flatMap(all -> all.get(service.name()))
            .flatMap(old -> old.get("environment"));
    for (Node entry : Forms.entries(service, "environment")) {
      earlier
          .flatMap(old -> old.get(entry.name()))
          .filter(old -> isYaml(old) && !isYaml(entry) && !old.text().equals(entry.text()))
          .ifPresent(
              old ->
                  reading.warnDialectsDiffer(
                      old, "this is replaced by a later env_file", "keeps it"));
    }
  }

  private boolean isYaml(Node node) {
    return reading.usage.composeFiles.contains(node.file());
  }

  /** The including file overrides included files, and earlier includes override later ones. */
  private Node withIncluded(Node document, Scope scope) {
    including.push(document.file());
    List<Node> layers = new ArrayList<>(List.of(document));
    for (Node item : document.remove("include").map(Forms::items).orElse(List.of())) {
      Budget.checkDepth(item, including.size());
      layers.add(included(item, scope));
    }
    including.pop();
    Collections.reverse(layers);
    return layers.stream().reduce((base, over) -> merger.into(base, over, "")).orElseThrow();
  }

  private Node included(Node item, Scope scope) {
    List<Node> documents = new ArrayList<>();
    Optional<String> directory = item.get("project_directory").map(scope::local);
    for (Node file : Forms.items(Forms.subject(item, "path", "project_directory", "env_file"))) {
      String path = scope.local(file);
      if (including.contains(path)) {
        throw new LoadException(file, "the files include each other in a circle; remove one");
      }
      directory = directory.or(() -> Optional.of(ProjectPaths.parent(path)));
      documents.addAll(reading.yaml(file, path));
    }
    Scope inner = new Scope(reading, directory.orElse("."), scope.variables().inner());
    List<Node> envFiles = Forms.items(item, "env_file");
    envFiles.forEach(file -> inner.variables().read(file, scope.local(file), Need.REQUIRED));
    if (envFiles.isEmpty()) {
      inner.variables().read(item, reading.path(item, inner.directory(), ".env"), Need.OPTIONAL);
    }
    return merge(documents, inner, Dialect.COMPOSE);
  }

  /** Resolves the {@code extends} of a document's service in place, and returns the service. */
  private Node extended(Node document, Node name, Variables variables) {
    Optional<Node> found = document.get("services").flatMap(all -> all.get(name.text()));
    if (found.isEmpty() && reading.usage.incomplete) {
      return name.empty(Node.Kind.MAP);
    }
    Node service =
        found.orElseThrow(
            () -> new LoadException(name, "the file has no such service; correct the name"));
    if (extending.contains(service)) {
      throw new LoadException(name, "the services extend each other in a circle; remove one");
    }
    Optional<Node> link = service.remove("extends").filter(value -> !Forms.isReset(value));
    if (link.isEmpty()) {
      return service;
    }
    extending.push(service);
    Budget.checkDepth(link.get(), extending.size());
    Node baseName = Forms.subject(link.get(), "service", "file");
    Node home = link.get().get("file").map(file -> extendedFile(file, variables)).orElse(document);
    Node base = Forms.settled(reading.budget.copy(extended(home, baseName, variables), 0));
    extending.pop();
    merger
        .into(base, service, Merger.SERVICE)
        .entries()
        .forEach(entry -> service.put(entry.name(), entry));
    return service;
  }

  private Node extendedFile(Node file, Variables variables) {
    Scope scope = new Scope(reading, ProjectPaths.parent(file.text()), variables);
    return extendedFiles
        .computeIfAbsent(variables, unused -> new HashMap<>())
        .computeIfAbsent(
            file.text(),
            path ->
                reading.yaml(file, path).stream()
                    .map(scope::prepare)
                    .reduce(Node.at(path, 0), (base, over) -> merger.into(base, over, "")));
  }
}
