/** A stack's values: its variables, the lines of its env files, and its secrets' files. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.values;
