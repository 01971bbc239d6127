/** This node's part in cluster volumes: which call is due, and which task may start. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.core.volume;
