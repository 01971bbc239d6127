/** The protocol by which a manager reads task logs from an agent. */
@org.jspecify.annotations.NullMarked
package dev.waggle.protocol.logs;
