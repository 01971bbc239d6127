package dev.waggle.model.object.node;

/** A manager's Raft status. Computed for API responses, and not stored. */
public record ManagerStatus(boolean leader, Reachability reachability, String addr) {}
