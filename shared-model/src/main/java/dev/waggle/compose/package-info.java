/**
 * Compose files become Docker's specs. Nothing here reads a file, the environment or the network.
 */
@NullMarked
package dev.waggle.compose;

import org.jspecify.annotations.NullMarked;
