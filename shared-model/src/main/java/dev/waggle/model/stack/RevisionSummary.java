package dev.waggle.model.stack;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * A row of a stack's history.
 *
 * @param by the caller, as the history names callers
 * @param target the revision that a rollback returned to
 * @param state an earlier revision that is progressing was replaced before its rollout ended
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
  /** What has made a revision. */
  public enum Origin {
    DEPLOY,
    ROLLBACK,
    /** A deploy or rollback stored what ran before it, because no revision had that. */
    FOUND;

    public String apiName() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
