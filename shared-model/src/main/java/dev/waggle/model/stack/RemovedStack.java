package dev.waggle.model.stack;

/** How the files of a stack were read before it was removed. */
public record RemovedStack(String name, Dialect dialect, StackMemory memory) {}
