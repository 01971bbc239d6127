/** This node's part in cluster volumes: which call is due, and which task may start. */
@NullMarked
package dev.waggle.agent.core.volume;

import org.jspecify.annotations.NullMarked;
