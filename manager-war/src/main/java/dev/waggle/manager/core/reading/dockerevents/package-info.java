/** Derives and filters the swarm-scoped events of {@code docker events}. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.dockerevents;
