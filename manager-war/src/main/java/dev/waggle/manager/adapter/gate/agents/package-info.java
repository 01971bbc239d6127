/** The handlers that talk to agents: heartbeats, logs, and containers on other nodes. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.gate.agents;
