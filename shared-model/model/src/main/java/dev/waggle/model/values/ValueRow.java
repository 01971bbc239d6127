package dev.waggle.model.values;

import java.time.Instant;
import java.util.Optional;

/**
 * A row of {@code waggle stack env ls}. It has no value.
 *
 * @param by as in the history; empty for a pending removal
 * @param hidden whether a variable from a shell hides this line from the Compose files
 * @param pendingFrom the failed revision that has brought it, if it is not in force
 */
public record ValueRow(
    ValueKey key,
    String by,
    Optional<Instant> at,
    boolean byKey,
    boolean hidden,
    Optional<Long> pendingFrom) {}
