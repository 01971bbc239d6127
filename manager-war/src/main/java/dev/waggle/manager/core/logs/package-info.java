/** Merges the output of tasks on many nodes into one answer. */
@NullMarked
package dev.waggle.manager.core.logs;

import org.jspecify.annotations.NullMarked;
