/**
 * The table of all Compose keys, which the loader and the export share. {@code Section} is the
 * table, and a {@code Key} is one of its rows.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.compose.keys;
