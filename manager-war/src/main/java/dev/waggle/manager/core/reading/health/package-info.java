/** Derives the health of services, nodes and networks, for the console and the metrics. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.health;
