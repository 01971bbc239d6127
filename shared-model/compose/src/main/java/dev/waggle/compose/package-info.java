/** Loads Compose files into Docker's specs, without access to disk, environment or network. */
@org.jspecify.annotations.NullMarked
package dev.waggle.compose;
