/**
 * A project's tree becomes Docker's specs. {@code Keys} lists the specification, {@code
 * ValueReader} checks the tree against it, and the other classes do what a table cannot say.
 */
@NullMarked
package dev.waggle.compose.convert;

import org.jspecify.annotations.NullMarked;
