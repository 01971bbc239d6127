/** The handlers that show the host's networks and the swarm's as one list. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.gate.network;
