/** Follows a rollout and its sites until the outcome is known. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.stack.rollout;
