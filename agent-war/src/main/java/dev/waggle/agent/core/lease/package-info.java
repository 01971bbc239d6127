/** Leases addresses from the leader, and assigns them to this node's standalone containers. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.lease;
