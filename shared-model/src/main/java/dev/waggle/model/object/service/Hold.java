package dev.waggle.model.object.service;

import dev.waggle.model.meta.Copies;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;

/**
 * A spec, or a run of a job, waits for the services that it depends on. Times are cluster time.
 *
 * @param previousServes whether tasks are made from the previous spec meanwhile; else they are made
 *     from the held one, and get no node
 * @param unwritten dependencies that the same deploy may still change
 * @param quietAtMillis when that deploy is taken to be over
 */
@RecordBuilder
public record Hold(
    boolean previousServes, Instant since, List<String> unwritten, long quietAtMillis)
    implements HoldBuilder.With {
  public Hold {
    unwritten = Copies.of(unwritten);
  }
}
