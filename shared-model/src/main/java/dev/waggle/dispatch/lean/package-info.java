/** The lean form of a network table's message. Only a stream has it: nobody stores it. */
@NullMarked
package dev.waggle.dispatch.lean;

import org.jspecify.annotations.NullMarked;
