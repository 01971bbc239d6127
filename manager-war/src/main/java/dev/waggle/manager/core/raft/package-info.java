/**
 * Consensus by the rules of Raft: what one member holds, who leads, and the rules that the
 * replicating library is held to. Pure code that the group of {@code adapter.raft} and the
 * simulations run alike.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.raft;
