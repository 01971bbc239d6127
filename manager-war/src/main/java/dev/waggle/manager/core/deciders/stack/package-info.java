/** Tracks a stack's rollout, and its drift from the newest revision. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.deciders.stack;
