package dev.waggle.model.stack;

import java.util.Optional;

/**
 * Body of {@code rollback} and {@code rollback/plan}.
 *
 * @param revision by default the newest earlier one that converged
 * @param from the request is refused unless this revision is the newest
 */
public record RollbackRequest(
    Optional<Long> revision, Optional<Long> from, Optional<String> check, String message) {}
