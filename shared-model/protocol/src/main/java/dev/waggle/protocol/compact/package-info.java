/** The compact encoding of network table messages. It is only sent, never stored. */
@org.jspecify.annotations.NullMarked
package dev.waggle.protocol.compact;
