package dev.waggle.agent.core.session;

import dev.waggle.protocol.ManagerAddress;

/**
 * A route to the leader, direct or through another manager.
 *
 * @param manager the manager that the agent connects to
 * @param relay whether that manager must forward to the leader, which cannot be reached from here
 */
public record LeaderRoute(ManagerAddress manager, boolean relay) {}
