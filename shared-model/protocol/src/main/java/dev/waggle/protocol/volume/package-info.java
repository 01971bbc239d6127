/** The messages between leader and agents about cluster volumes. */
@org.jspecify.annotations.NullMarked
package dev.waggle.protocol.volume;
