/** The leader's link to the agents: sessions over HTTP, and TCP probes of their machines. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.agentlink;
