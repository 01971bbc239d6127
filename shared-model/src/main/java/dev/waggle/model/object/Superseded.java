package dev.waggle.model.object;

/**
 * The mark of a secret or config whose name a newer one has taken over.
 *
 * @param by the id of the one that took it
 */
public record Superseded(String by) {}
