package dev.waggle.model.api;

/**
 * Body of {@code POST /waggle/v1/local/rejoin}.
 *
 * @param addr host and port of the manager that this node is to follow
 * @param back whether that manager belongs to the original swarm, which this node left for a
 *     restore
 */
public record RejoinRequest(String addr, boolean back) {}
