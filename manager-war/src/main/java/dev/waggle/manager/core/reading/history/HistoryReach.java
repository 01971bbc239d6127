package dev.waggle.manager.core.reading.history;

import java.time.Instant;
import java.util.Optional;

/**
 * How far back a manager's history goes, and its retention limits.
 *
 * @param since the time of the oldest row of the swarm; empty if there is none
 */
public record HistoryReach(Optional<Instant> since, long maxRows, long maxDays) {}
