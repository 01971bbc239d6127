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

  /** The state of the previous spec during a hold. Only with SERVES are new tasks scheduled. */
  public enum Previous {
    /** The service has been held since it was created, or is a job without a schedule. */
    NONE,
    /** The previous spec was in effect before the hold, and has no tasks. */
    STOPPED,
    /** The previous spec stays in effect, and new tasks are created from it. */
    SERVES
  }
}
