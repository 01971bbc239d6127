/** Builds the data of the console's pages. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.console;
