/** The protocol by which a manager relays container operations, such as exec, to an agent. */
@NullMarked
package dev.waggle.protocol.exec;

import org.jspecify.annotations.NullMarked;
