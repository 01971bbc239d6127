package dev.waggle.agent.core.session;

import dev.waggle.dispatch.ManagerAddress;

/**
 * A way to the leader.
 *
 * @param manager the one that is asked
 * @param relay whether it is to hand on to the leader, which cannot be reached from here
 */
public record LeaderRoute(ManagerAddress manager, boolean relay) {}
