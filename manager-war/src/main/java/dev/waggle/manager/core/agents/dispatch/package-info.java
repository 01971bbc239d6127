/** Agents' sessions and heartbeats, their assignments, and their status reports. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.agents.dispatch;
