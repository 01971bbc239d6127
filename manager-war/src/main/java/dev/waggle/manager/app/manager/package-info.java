/**
 * The running manager: the replicated state, the leader's control loop, the reconciliation of
 * voters, and the entry points for API requests and agents.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.app.manager;
