package dev.waggle.model.object.service;

import dev.waggle.model.id.NodeId;
import java.time.Instant;
import java.util.Optional;

/**
 * A move of the rebalancer that is over.
 *
 * @param text what happened, with the names of the nodes
 * @param failedOn the target, if it was to blame
 * @param atMillis cluster time
 */
public record EndedMove(String text, Optional<NodeId> failedOn, Instant at, long atMillis) {}
