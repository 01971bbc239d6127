/** The compact ("lean") encoding of network table messages. It is only sent, never stored. */
@NullMarked
package dev.waggle.protocol.lean;

import org.jspecify.annotations.NullMarked;
