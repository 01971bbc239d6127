/** Runs rolling updates, and pauses or rolls back those that fail. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.deciders.update;
