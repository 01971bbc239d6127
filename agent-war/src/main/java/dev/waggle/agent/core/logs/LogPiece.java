package dev.waggle.agent.core.logs;

import dev.waggle.protocol.logs.LogOrigin;

/**
 * One file of a task's kept log.
 *
 * @param firstNanos the time of its oldest line; {@code lastNanos} is that of its newest
 */
public record LogPiece(LogOrigin origin, long firstNanos, long lastNanos, long bytes) {}
