package dev.waggle.model.stack;

import java.util.Optional;

/**
 * What a deploy of a given stack uses by default.
 *
 * @param kept empty from a leader of 0.6, and so are the recipes
 */
public record StackDefaults(
    Dialect dialect, int rules, Optional<KeptNames> kept, Optional<StackRecipes> recipes) {}
