package dev.waggle.manager.adapter.rest.stack;

import dev.waggle.compose.BundledRecipes;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.Recipe;
import dev.waggle.model.stack.StackRecipes;
import dev.waggle.node.WaggleVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives a load the recipes of a request or of the stack, and collects what the plan says of them.
 */
final class RequestRecipes {
  final List<Note> notes = new ArrayList<>();
  private final StackRecipes stored;
  private final DeployRequest request;

  RequestRecipes(Stack stack, DeployRequest request, boolean isKey) {
    stored = of(stack, isKey);
    this.request = request;
    if (!request.recipes().orElse(List.of()).stream().allMatch(Recipe::hasVersion)) {
      throw RejectedException.badParameter("a recipe's Version must be like 0.7.0");
    }
  }

  /** The newest of each that a revision has. For the others a key gets this manager's. */
  static StackRecipes of(Stack stack, boolean isKey) {
    List<Recipe> used =
        Stream.concat(stack.newest().flatMap(stack::originOf).stream(), stack.revisions().stream())
            .flatMap(revision -> revision.source().stream())
            .flatMap(source -> source.recipesOrEmpty().stream())
            .toList();
    return new StackRecipes(
        BundledRecipes.NAMES.stream()
            .filter(name -> isKey || Recipe.named(name, used).isPresent())
            .map(name -> orBundled(name, used))
            .toList(),
        isKey);
  }

  static Recipe orBundled(String name, List<Recipe> others) {
    return Recipe.named(name, others)
        .orElseGet(() -> BundledRecipes.read(name, WaggleVersion.TEXT));
  }

  Recipe choose(String name) {
    Recipe offered =
        Recipe.named(name, request.recipes().orElse(List.of()))
            .orElseGet(() -> orBundled(name, stored.deployed()));
    StackRecipes.Choice choice = stored.choose(offered, request.updateRecipes().orElse(false));
    choice.note().ifPresent(notes::add);
    return choice.recipe();
  }
}
