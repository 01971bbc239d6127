package dev.waggle.model.stack;

/** What a deploy under a name takes unless it asks for something else. */
public record StackDefaults(Dialect dialect, int rules) {}
