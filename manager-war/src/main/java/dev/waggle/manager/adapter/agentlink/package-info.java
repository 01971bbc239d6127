/** The leader's link to the agents: sessions over HTTP, and TCP probes of their machines. */
@NullMarked
package dev.waggle.manager.adapter.agentlink;

import org.jspecify.annotations.NullMarked;
