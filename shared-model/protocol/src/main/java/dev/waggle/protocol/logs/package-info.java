/** The protocol by which a manager reads task logs from an agent. */
@NullMarked
package dev.waggle.protocol.logs;

import org.jspecify.annotations.NullMarked;
