package dev.waggle.model.object;

/** Marks a secret or config whose name the newer object with the id {@code by} has taken. */
public record Superseded(String by) {}
