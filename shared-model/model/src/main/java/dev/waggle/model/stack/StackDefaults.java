package dev.waggle.model.stack;

/** The dialect and rules version that a deploy of a given stack uses by default. */
public record StackDefaults(Dialect dialect, int rules) {}
