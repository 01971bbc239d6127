/** Merges the output of tasks on many nodes into one answer. */
@NullMarked
package dev.waggle.manager.core.agents.logs;

import org.jspecify.annotations.NullMarked;
