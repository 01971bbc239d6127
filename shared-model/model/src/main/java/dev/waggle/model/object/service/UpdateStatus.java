package dev.waggle.model.object.service;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.Optional;

/** The progress of a rolling update. */
@RecordBuilder
public record UpdateStatus(
    UpdateState state, Optional<Instant> startedAt, Optional<Instant> completedAt, String message)
    implements UpdateStatusBuilder.With {
  public UpdateStatus withCompletedAt(Instant completedAt) {
    return withCompletedAt(Optional.of(completedAt));
  }
}
