/** Merges the output of tasks on many nodes into one answer. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.agents.logs;
