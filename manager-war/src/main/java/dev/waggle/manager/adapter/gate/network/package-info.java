/** The handlers that show the host's networks and the swarm's as one list. */
@NullMarked
package dev.waggle.manager.adapter.gate.network;

import org.jspecify.annotations.NullMarked;
