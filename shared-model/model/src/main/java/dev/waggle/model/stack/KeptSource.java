package dev.waggle.model.stack;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.values.GitHead;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The files that a revision was made from, and the variables that they used. The editor shows the
 * Compose files, and a rollback compares the variables with the stack's values.
 *
 * @param source the files and variables that were used, without the bytes of secrets and configs
 * @param composeFiles the files that were read as YAML: the only ones that are ever returned
 * @param names the DNS names of the files' services, deployed or not, by the name of their network.
 *     Empty from older versions
 * @param setByKey the inputs whose values a stack's key had chosen
 * @param commit the one that the files come from, or were edited from
 * @param recipes those that the files use
 */
public record KeptSource(
    StackSource source,
    List<String> composeFiles,
    List<PayloadOrigin> supplies,
    Optional<Map<String, List<String>>> names,
    Optional<List<Input>> setByKey,
    Optional<GitHead.Commit> commit,
    Optional<List<Recipe>> recipes) {
  public static final KeptSource NONE =
      new KeptSource(
          new StackSource(List.of(), List.of(), List.of(), Optional.empty(), Map.of(), Map.of()),
          List.of(),
          List.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  public KeptSource {
    recipes = recipes.filter(all -> !all.isEmpty()).map(List::copyOf);
    composeFiles = List.copyOf(composeFiles);
    supplies = List.copyOf(supplies);
    names = names.map(Copies::ofLists);
    setByKey = setByKey.map(List::copyOf);
  }

  /** Whether it was deployed with {@code --only}. */
  public boolean isPartial() {
    return source.compose().contains(StackSource.ONLY_FILE);
  }

  /** The Compose files without that of {@code --only}. */
  public List<String> chosenFiles() {
    return source.compose().stream().filter(file -> !file.equals(StackSource.ONLY_FILE)).toList();
  }

  /** The content of the files that were read as YAML. */
  public Map<String, Payload> composeTexts() {
    Map<String, Payload> files = new TreeMap<>(source.files());
    files.keySet().retainAll(composeFiles);
    return files;
  }

  public KeptSource withNames(Optional<Map<String, List<String>>> others) {
    return new KeptSource(source, composeFiles, supplies, others, setByKey, commit, recipes);
  }

  public KeptSource withSource(StackSource other) {
    return new KeptSource(other, composeFiles, supplies, names, setByKey, commit, recipes);
  }

  public KeptSource withSetByKey(Optional<List<Input>> inputs) {
    return new KeptSource(source, composeFiles, supplies, names, inputs, commit, recipes);
  }

  public KeptSource withCommit(Optional<GitHead.Commit> other) {
    return new KeptSource(source, composeFiles, supplies, names, setByKey, other, recipes);
  }

  public KeptSource withRecipes(List<Recipe> others) {
    return new KeptSource(
        source, composeFiles, supplies, names, setByKey, commit, Optional.of(others));
  }

  public List<Recipe> recipesOrEmpty() {
    return recipes.orElse(List.of());
  }
}
