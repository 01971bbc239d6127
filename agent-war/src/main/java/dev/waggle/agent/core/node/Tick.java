package dev.waggle.agent.core.node;

import java.time.Instant;

/**
 * The time at which an event is passed to the core.
 *
 * @param millis monotonic time, used for all delays
 * @param wallClock used only for the timestamps in statuses
 */
public record Tick(long millis, Instant wallClock) {}
