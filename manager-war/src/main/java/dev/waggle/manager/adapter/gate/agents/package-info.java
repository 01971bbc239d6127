/** The handlers that talk to agents: heartbeats, logs, and containers on other nodes. */
@NullMarked
package dev.waggle.manager.adapter.gate.agents;

import org.jspecify.annotations.NullMarked;
