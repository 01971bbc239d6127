/** Decides which kept logs a node deletes. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.logs;
