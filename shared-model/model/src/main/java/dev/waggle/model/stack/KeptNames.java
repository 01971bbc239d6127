package dev.waggle.model.stack;

import dev.waggle.model.values.Environments;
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
 * @param overrides the override file and the environment's file that the stack was deployed with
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
    List<String> overrides) {
  /** Says why a checkout's files of the given environment are not this stack's. */
  public Optional<String> mismatch(String stack, String given) {
    return Environments.mismatch(
        stack, revision > 0 || !id.isEmpty(), environment, envFiles, given);
  }
}
