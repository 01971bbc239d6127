package dev.waggle.model.stack;

import java.util.List;
import java.util.Optional;

/**
 * Decides between a stack's recipes and those that a client brings. The client asks it for what to
 * build, and the leader for what to deploy.
 *
 * @param ofKey whether a stack's key asks. An administrator's client would build and deploy what it
 *     has stored, so it stores none
 */
public record StackRecipes(List<Recipe> deployed, boolean ofKey) {
  public static final StackRecipes NONE = new StackRecipes(List.of(), false);

  /** Its change restarts a database. */
  private static final String DATABASE = "postgres";

  /** The recipe to use, and what the plan says about it. */
  public record Choice(Recipe recipe, Optional<Note> note) {}

  /**
   * @param isAsked whether {@code --update-recipes} is given
   */
  public Choice choose(Recipe offered, boolean isAsked) {
    Recipe old = Recipe.named(offered.name(), deployed).orElse(offered);
    if (old.files().equals(offered.files())) {
      return new Choice(old, Optional.empty());
    }
    String path = Recipe.PREFIX + old.name();
    String stays = "%s stays that of Waggle %s".formatted(path, old.version());
    if (offered.isBefore(old)) {
      return keep(
          old,
          isAsked,
          Note.warning(
              "%s, since this client of %s is older: upgrade it"
                  .formatted(stays, offered.version())));
    }
    if (ofKey) {
      return keep(
          old,
          isAsked,
          Note.info(
              "%s, since a key changes no recipe. For that of %s an administrator must deploy"
                  .formatted(stays, offered.version())));
    }
    if (old.name().equals(DATABASE) && !isAsked) {
      return keep(
          old,
          false,
          Note.warning(
              "%s, since that of %s may restart the database. To take it, deploy with --update-recipes"
                  .formatted(stays, offered.version())));
    }
    return new Choice(
        offered,
        Optional.of(
            Note.info(
                "%s changes from the recipe of Waggle %s to that of %s"
                    .formatted(path, old.version(), offered.version()))));
  }

  private static Choice keep(Recipe old, boolean isRefusal, Note why) {
    return new Choice(
        old,
        Optional.of(isRefusal ? why.withMessage(Note.Level.ERROR, why.text()) : why.asAdvice()));
  }
}
