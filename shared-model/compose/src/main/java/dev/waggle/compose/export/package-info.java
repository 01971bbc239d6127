/** Exports the specs of running services as a Compose file. */
@NullMarked
package dev.waggle.compose.export;

import org.jspecify.annotations.NullMarked;
