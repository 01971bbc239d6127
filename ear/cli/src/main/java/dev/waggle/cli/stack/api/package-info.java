/** The manager's API for stacks, and the exit statuses of its commands. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.stack.api;
