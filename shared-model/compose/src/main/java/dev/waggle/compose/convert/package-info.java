/**
 * Converts a project's tree to Docker's specs. {@code ValueReader} validates the tree against the
 * table of Compose keys, and the other classes convert the special cases.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.compose.convert;
