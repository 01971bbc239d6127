package dev.waggle.model.stack;

/** The dialect and data settings of a removed stack, kept for its next deploy. */
public record RemovedStack(String name, Dialect dialect, StackMemory memory) {}
