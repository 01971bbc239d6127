package dev.waggle.manager.core.membership.raft;

/** A committed and locally applied entry. */
public record CommittedEntry(long index, long term) {}
