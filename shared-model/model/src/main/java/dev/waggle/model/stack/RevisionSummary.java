package dev.waggle.model.stack;

import dev.waggle.model.meta.ApiNamed;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Optional;

/**
 * A row of a stack's history.
 *
 * @param by the caller, as shown in the history
 * @param target the revision that a rollback returned to
 * @param state stays progressing if a newer revision replaced this one during its rollout
 */
@RecordBuilder
public record RevisionSummary(
    long number,
    Instant createdAt,
    String by,
    Origin origin,
    Optional<Long> target,
    String message,
    Dialect dialect,
    Rollout state,
    int services)
    implements RevisionSummaryBuilder.With {
  /** What created a revision. */
  public enum Origin implements ApiNamed {
    DEPLOY,
    ROLLBACK,
    /** A snapshot of the running stack before a deploy or rollback, if no revision matched. */
    FOUND
  }
}
