package dev.waggle.model.stack;

import java.util.List;
import java.util.Optional;

/**
 * What a deploy can keep from a stack's newest revision. It has no values.
 *
 * @param compose the choice of files, as in {@link StackSource}; likewise the next three
 * @param profiles also those that a variable has chosen
 * @param empty the variables whose kept value is empty
 */
public record KeptNames(
    long revision,
    List<String> compose,
    List<String> envFiles,
    List<String> profiles,
    Optional<String> directory,
    List<Input> inputs,
    List<String> empty) {}
