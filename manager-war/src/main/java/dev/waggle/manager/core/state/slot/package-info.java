/** Derives from the state which slot a task fills, and whether the task is wanted there. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.state.slot;
