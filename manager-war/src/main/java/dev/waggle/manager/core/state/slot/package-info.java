/** Derives from the state which slot a task fills, and which data ties it to a node. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.state.slot;
