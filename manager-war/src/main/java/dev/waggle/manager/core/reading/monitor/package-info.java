/** A node's readiness and metrics. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.monitor;
