/**
 * Converts a project's tree to Docker's specs. {@code Keys} is the table of Compose keys, {@code
 * ValueReader} validates the tree against it, and the other classes convert the special cases.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.compose.convert;
