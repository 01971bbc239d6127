package dev.waggle.model.object.service;

import dev.waggle.model.id.NodeId;
import java.time.Instant;
import java.util.Optional;

/**
 * A finished task move of the rebalancer.
 *
 * @param text what happened, with the names of the nodes
 * @param failedOn the target node, if the move failed because of it
 * @param atMillis cluster time
 */
public record EndedMove(String text, Optional<NodeId> failedOn, Instant at, long atMillis) {}
