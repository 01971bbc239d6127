package dev.waggle.model.object.service;

import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;

/**
 * A spec, or a run of a job, waits for the services that it depends on.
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

  /** What the service's previous spec is meanwhile. Unless it serves, new tasks get no node. */
  public enum Previous {
    /** No spec was ever let go, or the service is a job. */
    NONE,
    /** The last that was let go; it has no tasks. */
    STOPPED,
    /** The last that was let go; tasks are made from it. */
    SERVES
  }
}
