package dev.waggle.manager.core.reading.history;

import dev.waggle.model.id.ClusterId;
import dev.waggle.protocol.Epoch;

/**
 * Identifies the log that an index refers to. A forced new cluster starts a new epoch, in which the
 * same index may denote a different entry.
 */
public record HistoryLine(ClusterId swarm, Epoch epoch) {}
