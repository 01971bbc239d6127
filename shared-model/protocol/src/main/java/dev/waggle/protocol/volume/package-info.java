/** The messages between leader and agents about cluster volumes. */
@NullMarked
package dev.waggle.protocol.volume;

import org.jspecify.annotations.NullMarked;
