package dev.waggle.model.stack;

import java.util.List;
import java.util.Optional;

/**
 * What a deploy keeps if it is not sent. It has no values.
 *
 * @param id that of the stack's values, which a checkout's record must have
 * @param environment the name that {@code --env} gave; empty without one
 * @param compose the choice of files, as in {@link StackSource}; likewise the next three
 * @param watched the other variables that a client sends if its shell has them: kept lines refer to
 *     them, or have their names
 * @param override the override file that the stack was deployed with
 */
public record KeptNames(
    long revision,
    String id,
    String environment,
    List<String> compose,
    List<String> envFiles,
    List<String> profiles,
    Optional<String> directory,
    List<Input> inputs,
    List<String> watched,
    Optional<String> override) {}
