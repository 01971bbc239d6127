/** The connections that the gate opens: to this node's server, the leader and the engine. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.gate.upstream;
