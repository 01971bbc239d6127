/** Running specs become a Compose file. */
@NullMarked
package dev.waggle.compose.export;

import org.jspecify.annotations.NullMarked;
