package dev.waggle.model.api;

/**
 * Body of {@code POST /waggle/v1/local/rejoin}.
 *
 * @param addr host and port of the manager that this node is to follow
 * @param back whether that manager is of the swarm as it was before the restore that this node
 *     follows
 */
public record RejoinRequest(String addr, boolean back) {}
