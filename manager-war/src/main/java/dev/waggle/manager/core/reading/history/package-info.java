/** Turns applied log entries into the rows of the history database, and queries them. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.history;
