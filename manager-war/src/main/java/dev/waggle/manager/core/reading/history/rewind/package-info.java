/** Reconstructs the state of an earlier moment from the current state and the history. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.history.rewind;
