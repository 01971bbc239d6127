package dev.waggle.model.usage;

/** The file system that holds the engine's data. */
public record DiskUse(long usedBytes, long totalBytes) {}
