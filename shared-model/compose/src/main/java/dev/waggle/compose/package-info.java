/** Loads Compose files into Docker's specs, without access to disk, environment or network. */
@NullMarked
package dev.waggle.compose;

import org.jspecify.annotations.NullMarked;
