/** The socket on which this node's API proxy (the gate) queries the agent. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.gate;
