/** The connections that the gate opens: to this node's server, the leader and the engine. */
@NullMarked
package dev.waggle.manager.adapter.gate.upstream;

import org.jspecify.annotations.NullMarked;
