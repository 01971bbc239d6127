/** The protocol by which a manager relays container operations, such as exec, to an agent. */
@org.jspecify.annotations.NullMarked
package dev.waggle.protocol.exec;
