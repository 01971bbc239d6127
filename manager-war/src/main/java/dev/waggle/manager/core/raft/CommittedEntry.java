package dev.waggle.manager.core.raft;

/** A committed and locally applied entry. */
public record CommittedEntry(long index, long term) {}
