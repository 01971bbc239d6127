package dev.waggle.model.stack;

import dev.waggle.model.spec.Payload;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A revision's source, for the editor. A revision of origin {@code FOUND} has no files.
 *
 * @param files the Compose files as they were written
 * @param kept the names of all other files and of the variables, for {@link DeployRequest#keep}
 */
public record RevisionText(
    long number,
    Dialect dialect,
    List<String> compose,
    List<String> envFiles,
    List<String> profiles,
    Optional<String> directory,
    Map<String, Payload> files,
    List<Input> kept) {}
