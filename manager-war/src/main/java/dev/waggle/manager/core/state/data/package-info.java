/**
 * Derives from the state which local data ties a task to a node. The rules:
 *
 * <ol>
 *   <li>Only named local volumes, binds and kept anonymous volumes get pins ({@code MountKind}).
 *   <li>A pin is a node's label, or before that an assigned task. Data has at most one.
 *   <li>Pinned services, single replicas and replicated jobs follow pins ({@code DataPolicy}).
 *   <li>Global and {@code per-node} services spread, and so do replicas on new data of their own.
 *   <li>What a pinned task mounts together, and nested paths, share one node ({@link DataGroup}).
 *   <li>Data without a pin is searched for first. If the answers leave a doubt, its tasks wait.
 *   <li>New data goes to a node that suits its group, if possible its stack's. The first task pins
 *       it.
 *   <li>A task waits for its data's node, and there for its predecessor. It never goes elsewhere.
 *   <li>A task with unpinned, writable data only prefers the node of its predecessor.
 *   <li>A pin outlives its service. It ends with its data or node, by a move or reset, or by hand.
 *   <li>A pin follows its machine to a new node id, if that very data is found there.
 * </ol>
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.state.data;
