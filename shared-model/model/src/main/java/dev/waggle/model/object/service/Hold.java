package dev.waggle.model.object.service;

import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;

/**
 * Holds back a service's new spec, or a job's run, until its dependencies are ready.
 *
 * @param unwritten dependencies that the same deploy may still change
 * @param writtenAtMillis cluster time of the last write that was held
 */
@RecordBuilder
public record Hold(Previous previous, Instant since, List<String> unwritten, long writtenAtMillis)
    implements HoldBuilder.With {
  public Hold {
    unwritten = Copies.of(unwritten);
  }

  /** The previous spec's role during a hold. Unless it serves, new tasks are not scheduled. */
  public enum Previous {
    /** No spec was ever released from a hold, or the service is a job. */
    NONE,
    /** The previous spec is the last one released, and has no tasks. */
    STOPPED,
    /** The previous spec is the last one released, and tasks are still created from it. */
    SERVES
  }
}
