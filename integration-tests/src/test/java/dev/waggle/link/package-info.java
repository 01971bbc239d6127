/** The agent's client against the manager's gate, on sockets in one process. */
@NullMarked
package dev.waggle.link;

import org.jspecify.annotations.NullMarked;
