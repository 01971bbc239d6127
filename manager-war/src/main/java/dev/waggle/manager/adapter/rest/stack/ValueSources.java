package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.compose.ComposeLoader;
import dev.waggle.compose.LoadedStack;
import dev.waggle.compose.Sources;
import dev.waggle.compose.convert.BuiltImages;
import dev.waggle.compose.tree.Node;
import dev.waggle.manager.core.deciders.stack.RevisionValues;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.object.StackRevision;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.Dialect;
import dev.waggle.model.stack.Input;
import dev.waggle.model.stack.KeptSource;
import dev.waggle.model.stack.Recipe;
import dev.waggle.model.stack.StackMemory;
import dev.waggle.model.stack.StackSource;
import dev.waggle.model.values.FileRole;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The loader's view of a request, or of a revision, together with the stack's values. */
record ValueSources(
    Function<String, Optional<Payload>> plain,
    BiFunction<String, FileRole, Optional<Payload>> values,
    Function<String, Optional<String>> variables,
    Function<String, Recipe> recipes,
    BuiltImages images,
    String environment)
    implements Sources {
  @Override
  public Entry read(String path, int maxBytes) {
    return Entry.of(plain.apply(path), maxBytes);
  }

  @Override
  public Entry readValue(String path, int maxBytes, FileRole role) {
    return Entry.of(values.apply(path, role), maxBytes);
  }

  @Override
  public Optional<String> variable(String name) {
    return variables.apply(name);
  }

  @Override
  public Recipe recipe(String name) {
    return recipes.apply(name);
  }

  /** Loads a revision's Compose files with these values, and with the images that it had built. */
  static LoadedStack load(Stack stack, StackRevision revision, ValueSheet sheet) {
    StackMemory memory = Stack.memoryOf(revision);
    Dialect dialect = revision.summary().dialect();
    return ComposeLoader.load(
        stack.name(),
        dialect,
        choice(revision),
        of(stack, revision, sheet),
        dialect == Dialect.COMPOSE ? memory.directories().keySet() : Set.of());
  }

  /** The deployed files with all their services; empty if the stack has none. */
  static Optional<Node> tree(Stack stack, ValueSheet sheet) {
    return stack
        .newest()
        .flatMap(stack::originOf)
        .flatMap(revision ->
            ComposeLoader.tree(
                stack.name(),
                revision.summary().dialect(),
                choice(revision).withProfiles(List.of("*")),
                of(stack, revision, sheet)));
  }

  private static StackSource choice(StackRevision revision) {
    KeptSource kept = revision.source().orElseThrow();
    return kept.source().withCompose(kept.chosenFiles());
  }

  private static ValueSources of(Stack stack, StackRevision revision, ValueSheet sheet) {
    KeptSource kept = revision.source().orElseThrow();
    Map<String, Payload> texts = kept.composeTexts();
    RevisionValues revisions = new RevisionValues(stack);
    Function<String, Optional<Payload>> plain =
        path ->
            Optional.ofNullable(texts.get(path))
                .or(() ->
                    kept.supplies().stream()
                        .filter(one ->
                            !one.secret() && one.input().equals(new Input(Input.Kind.FILE, path)))
                        .findFirst()
                        .flatMap(supply -> revisions.data(revision, supply)))
                .or(() -> revisions.configFile(path));
    return new ValueSources(
        plain,
        (path, _) -> sheet.file(path).or(() -> plain.apply(path)),
        name -> sheet.get(ValueKey.shell(name)).map(StackValue::literal),
        name -> RequestRecipes.orBundled(name, kept.recipesOrEmpty()),
        BuiltImages.onManager(Optional.empty(), revision.content().services()),
        sheet.environment());
  }
}
