package dev.waggle.cli.stack.checkout;

import dev.waggle.cli.command.Failure;
import dev.waggle.compose.BundledRecipes;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.Recipe;
import dev.waggle.model.stack.StackRecipes;
import dev.waggle.node.WaggleVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Chooses between the recipes of this client and those of the stack, as the leader will. */
public final class ProjectRecipes {
  private final Map<String, Recipe> offered = new TreeMap<>();
  private StackRecipes stored = StackRecipes.NONE;
  private boolean offersOwn = true;
  private boolean isAsked;

  /**
   * @param offersOwn whether this command may change a deployed recipe
   * @param isAsked whether {@code --update-recipes} is given
   */
  public void compareWith(StackRecipes stored, boolean offersOwn, boolean isAsked) {
    this.stored = stored;
    this.offersOwn = offersOwn;
    this.isAsked = isAsked;
    offered.clear();
  }

  Recipe choose(String name) {
    Recipe recipe =
        offered.computeIfAbsent(
            name,
            _ ->
                Recipe.named(name, offersOwn ? List.of() : stored.deployed())
                    .orElseGet(() -> BundledRecipes.read(name, WaggleVersion.TEXT)));
    return stored.choose(recipe, isAsked).recipe();
  }

  /** Adds the recipes that were loaded. Fails before a build if the leader would refuse them. */
  public DeployRequest addTo(DeployRequest request, boolean isLeaderCurrent) {
    if (offered.isEmpty()) {
      return request;
    }
    if (!isLeaderCurrent) {
      throw new Failure(
          "the leader runs Waggle 0.6, which does not know the recipe %s%s: upgrade the managers first"
              .formatted(Recipe.PREFIX, offered.keySet().iterator().next()));
    }
    offered.values().stream()
        .flatMap(recipe -> stored.choose(recipe, isAsked).note().filter(Note::isError).stream())
        .findFirst()
        .ifPresent(error -> {
          throw new Failure(error.text());
        });
    return request
        .withRecipes(Optional.of(List.copyOf(offered.values())))
        .withUpdateRecipes(isAsked ? Optional.of(true) : Optional.empty());
  }
}
